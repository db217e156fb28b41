package io.raftctl.lab.testraft.network;

import io.raftctl.lab.testraft.judge.Finding;
import io.raftctl.lab.testraft.wire.Packet;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The running copies of the tested program, and their clock. They exchange lines in Maelstrom's
/// protocol here, even if the program itself uses another one. Any method may throw a finding about
/// a copy that has ended or does not read.
public interface Programs extends AutoCloseable {

  boolean has(Feature feature);

  /// The number in the name of the first node. Maelstrom's programs use it as an index.
  default int firstNumber() {
    return 0;
  }

  void start(String node);

  /// Ends a node without a warning. Its unread lines are dropped.
  void kill(String node);

  /// The finding about a node that has not answered `init` within this many seconds.
  default Finding notReady(String node, long seconds) {
    String advice = "read standard input by lines, print a line with init_ok, and flush it";
    return Finding.ofProtocol(node, "did not answer 'init' within " + seconds + " s", advice);
  }

  /// The CPU time of a running node, with that of its child processes.
  default Duration cpuTime(String node) {
    return Duration.ZERO;
  }

  default List<LogLines.Line> logLines() {
    return List.of();
  }

  /// Whether a packet can still arrive. The reply to a call cannot after that call has ended.
  default boolean canReceive(Packet packet) {
    return true;
  }

  /// Sends a line to a running node, without waiting.
  void write(String node, String line);

  /// Waits for the next line of any node; null if none comes up to that time.
  @Nullable Output read(long untilMicros);

  /// The time for which the oldest unread line has waited.
  long backlogMicros();

  /// The time since the start of the run.
  long micros();

  /// Ends all nodes.
  @Override
  void close();
}
