package io.raftctl.system.process;

import io.raftctl.system.OperatingSystem;
import java.io.IOException;

/// Signals or kills a process if this process dies, also by SIGKILL or by a crash.
public interface Watchdog extends AutoCloseable {
  /// Advice for a watchdog that does not start.
  String START_HINT =
      "check that /bin/sh is executable, and that this user may start more processes";

  /// A watchdog that sends a signal to the guarded process. On Windows it can only kill.
  static Watchdog sending(Signal signal) throws IOException {
    return OperatingSystem.WINDOWS.isCurrent() ? new JobWatchdog() : new ShellWatchdog(signal);
  }

  /// Adds all processes with this mark, also future ones. They are killed.
  void guardAll(CommandMark mark);

  /// Names the process to guard.
  void guard(long pid);

  /// Stops guarding, so that the watchdog can serve another command.
  ///
  /// @return false if it cannot serve another one
  boolean release();

  /// Ends the watchdog without an effect on the guarded process. Repeating it is safe.
  @Override
  void close();
}
