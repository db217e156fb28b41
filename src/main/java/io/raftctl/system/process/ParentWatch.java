package io.raftctl.system.process;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Ties this process to the one that its user has started: the launcher, or an old Java. Signals
/// that such a parent cannot catch and forward must still act on the program.
public final class ParentWatch {
  private static final long INTERVAL_NANOS = 100_000_000;

  /// A parent counts as stopped after this many checks. At Ctrl-Z, `lock` needs some time to stop
  /// its command and itself.
  private static final int STOPPED_CHECKS = 10;

  /// Stops process `$2` for as long as process `$1` is stopped. A stopped process cannot watch.
  private static final String MIRROR_STOP =
      """
      kill -STOP "$2"
      while grep -qs '^State:.T' "/proc/$1/status"; do sleep 0.1; done
      kill -CONT "$2"
      """;

  private ParentWatch() {}

  /// Returns once the parent has ended. Meanwhile, on Linux, this process stops while the parent is
  /// stopped.
  public static void awaitEnd(long pid) {
    ProcessIdentity parent = ProcessHandle.of(pid).map(ProcessIdentity::of).orElse(null);
    int stopped = 0;
    while (parent != null && parent.alive()) {
      stopped = ProcessTable.isStopped(pid).orElse(false) ? stopped + 1 : 0;
      if (stopped == STOPPED_CHECKS) {
        mirrorStop(pid);
        stopped = 0;
      }
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
  }

  private static void mirrorStop(long parent) {
    String self = Long.toString(ProcessHandle.current().pid());
    try {
      BackgroundProcess.detached(
              List.of("/bin/sh", "-c", MIRROR_STOP, "sh", Long.toString(parent), self))
          .start()
          .onExit()
          .join();
    } catch (IOException e) {
      // The program goes on, and tries again.
    }
  }
}
