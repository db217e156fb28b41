package io.raftctl.lab.repl;

import io.raftctl.system.process.ProcessExit;
import io.raftctl.system.process.ProcessTable;
import io.raftctl.system.process.Signal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jline.utils.Signals;

/// Forwards the signals of this process to a command that it runs.
public final class PassedSignals {
  private final CompletableFuture<Process> command = new CompletableFuture<>();
  private final Set<Signal> received = ConcurrentHashMap.newKeySet();

  /// Sets the command that gets the signals, including those that came before its start.
  public void passTo(Process started) {
    command.complete(started);
  }

  /// From now on, SIGUSR1, SIGUSR2 and SIGALRM are for the command.
  public void passUserSignals() {
    for (Signal signal : List.of(Signal.USR1, Signal.USR2, Signal.ALRM)) {
      Signals.register(signal.name(), () -> pass(signal));
    }
  }

  /// From now on, SIGINT, SIGTERM and SIGHUP do not end this process, so it can clean up once the
  /// command has ended. At Ctrl-C the command decides what happens: a program with a prompt of its
  /// own goes on.
  ///
  /// @param end ends the command
  public void passEndingSignals(Runnable end) {
    Signals.register("INT", this::interrupt);
    for (Signal signal : List.of(Signal.TERM, Signal.HUP)) {
      Signals.register(
          signal.name(),
          () -> {
            received.add(signal);
            var _ = command.thenRun(end);
          });
    }
  }

  /// From now on, the signals that would stop this process, such as Ctrl-Z, run an action instead.
  public void replaceStops(Runnable action) {
    List.of("TSTP", "TTIN", "TTOU").forEach(signal -> Signals.register(signal, action));
  }

  /// Makes SIGINT, SIGTERM and SIGHUP run an action instead of ending this process.
  ///
  /// @return what undoes it
  public static Runnable replaceEndingSignals(Runnable action) {
    ProcessExit.keepExitCode(); // The action may still run when this process exits.
    Map<String, Object> before = new HashMap<>();
    for (String signal : List.of("INT", "TERM", "HUP")) {
      before.put(signal, Signals.register(signal, action));
    }
    return () -> before.forEach(Signals::unregister);
  }

  private void interrupt() {
    received.add(Signal.INT);
    // A terminal sends Ctrl-C to the command too, which must not get it twice.
    if (!command.isDone() || !ProcessTable.isInForeground()) {
      pass(Signal.INT);
    }
  }

  private void pass(Signal signal) {
    var _ = command.thenAccept(process -> signal.sendTo(List.of(process.toHandle())));
  }

  /// Makes this process end by the signal that it has received, if that has ended the command.
  public void followEnd(int exitCode) {
    received.forEach(signal -> ProcessExit.follow(signal, exitCode));
  }
}
