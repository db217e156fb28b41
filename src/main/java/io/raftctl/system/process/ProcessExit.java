package io.raftctl.system.process;

import io.raftctl.system.Libc;
import java.util.Arrays;
import java.util.Map;

/// Makes this process end by the signal that has ended its work.
///
/// After SIGINT, Java runs its shutdown hooks and exits with code 130. A shell reads that as a
/// program that has handled the signal, and goes on with its script. Only if the program dies by
/// the signal does the script end, too. `$?` is 130 in both cases.
public final class ProcessExit {
  private static final int SIG_DFL = 0;

  /// The exit code after a signal is this plus the number of the signal.
  private static final int SIGNALLED = 128;

  /// The signals that end Java. Their numbers are the same on Linux and macOS.
  private static final Map<Signal, Integer> NUMBERS =
      Map.of(Signal.HUP, 1, Signal.INT, 2, Signal.TERM, 15);

  private static volatile boolean keepsExitCode;

  private ProcessExit() {}

  /// From now on, a signal that starts Java's shutdown also ends the process, after the hooks.
  public static void followSignals() {
    if (Signal.canBeHandled()) {
      Runtime.getRuntime()
          .addShutdownHook(new Thread(ProcessExit::followPendingSignal, "end by signal"));
    }
  }

  /// For a program that treats a signal as its regular end, and chooses the exit code itself.
  public static void keepExitCode() {
    keepsExitCode = true;
  }

  /// Makes the coming exit an end by this signal, if its code says so. For a program with a handler
  /// of its own.
  public static void follow(Signal received, int exitCode) {
    Integer number = NUMBERS.get(received);
    if (number != null && exitCode == SIGNALLED + number && Signal.canBeHandled()) {
      raiseAtExit(number);
    }
  }

  /// Java has no API that tells the reason of a shutdown. It runs the shutdown on a thread that is
  /// named after the signal.
  private static void followPendingSignal() {
    ThreadGroup root = Thread.currentThread().getThreadGroup();
    while (root.getParent() != null) {
      root = root.getParent();
    }
    Thread[] threads = new Thread[root.activeCount() * 2];
    int count = root.enumerate(threads);
    for (Thread thread : Arrays.copyOf(threads, count)) {
      for (var signal : NUMBERS.entrySet()) {
        if (!keepsExitCode && thread.getName().equals("SIG" + signal.getKey() + " handler")) {
          raiseAtExit(signal.getValue());
          return;
        }
      }
    }
  }

  /// The hooks run in any order, so the last step is left to the C library: its `exit` calls
  /// `raise(number)`.
  private static void raiseAtExit(int number) {
    Libc.call("__cxa_atexit", Libc.address("raise"), number, 0);
    Libc.call("signal", number, SIG_DFL);
  }
}
