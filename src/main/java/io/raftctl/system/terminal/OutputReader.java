package io.raftctl.system.terminal;

import io.raftctl.system.Libc;
import io.raftctl.system.OperatingSystem;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.locks.LockSupport;

/// Notices that the reader of the standard output has ended, without writing to it. On Windows,
/// only a write shows that.
public final class OutputReader {
  private static final long INTERVAL_NANOS = 200_000_000;

  // The same on Linux and macOS.
  private static final short POLLOUT = 4;
  private static final short POLLERR = 8;
  private static final short POLLHUP = 16;

  // The offsets in `struct pollfd`.
  private static final int EVENTS = 4;
  private static final int RETURNED_EVENTS = 6;

  private OutputReader() {}

  /// Runs the action on another thread.
  public static void whenGone(Runnable action) {
    if (OperatingSystem.WINDOWS.isCurrent()) {
      return;
    }
    Runnable watch =
        () -> {
          // A thread that blocks in the C library would delay the exit of Java.
          do {
            LockSupport.parkNanos(INTERVAL_NANOS);
          } while (!isGone());
          action.run();
        };
    Thread.ofPlatform().daemon().name("output reader").start(watch);
  }

  private static boolean isGone() {
    try (Libc libc = new Libc()) {
      MemorySegment output = libc.structure();
      output.set(ValueLayout.JAVA_INT, 0, 1);
      output.set(ValueLayout.JAVA_SHORT, EVENTS, POLLOUT);
      return Libc.call("poll", output.address(), 1, 0) == 1
          && (output.get(ValueLayout.JAVA_SHORT, RETURNED_EVENTS) & (POLLERR | POLLHUP)) != 0;
    }
  }
}
