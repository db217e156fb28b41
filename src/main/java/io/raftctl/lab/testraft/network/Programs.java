package io.raftctl.lab.testraft.network;

import org.jspecify.annotations.Nullable;

/// The running copies of the tested program, and their clock. Any method may throw a finding about
/// a copy that has ended or does not read.
public interface Programs {

  void start(String node);

  /// Ends a node without a warning. Its unread lines are dropped.
  void kill(String node);

  /// Sends a line to a running node, without waiting.
  void write(String node, String line);

  /// Waits for the next line of any node; null if none comes up to that time.
  @Nullable Output read(long untilMicros);

  /// The time since the start of the run.
  long micros();
}
