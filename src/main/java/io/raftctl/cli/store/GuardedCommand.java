package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.AtExit;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.terminal.Report;
import io.raftctl.cli.terminal.WarningCode;
import io.raftctl.client.store.Candidate;
import io.raftctl.lab.repl.PassedSignals;
import io.raftctl.store.request.Bytes;
import io.raftctl.system.process.Signal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// Runs a command for a client that holds a lock or has won an election, and does what `--on-lost`
/// says as soon as the client's key is lost.
///
/// [#close] deletes the key. If a signal ends the process, the key is deleted too, but only after
/// the command was ended.
final class GuardedCommand implements AutoCloseable {
  /// The exit code if the command was killed because the key was lost.
  static final int LOST = 123;

  /// The default of `--ttl`.
  static final Duration TTL = Duration.ofSeconds(10);

  /// The time in which a program such as an editor restores the terminal after Ctrl-Z.
  private static final long STOP_DELAY_NANOS = 200_000_000;

  private static final Duration MOMENT = Duration.ofMillis(20);

  private final Candidate candidate;
  private final CommandGuard guard;
  private final OnLost onLost;
  final CommandRun command;
  private final AtExit atExit = new AtExit("leave", this::leaveAtExit);
  private final AtomicBoolean suspended = new AtomicBoolean();

  /// Whether the command has ended. A later loss has no effect.
  private boolean over;

  /// Whether `--on-lost` has taken effect.
  private boolean lost;

  private boolean isDetached;

  /// The end of a command.
  ///
  /// @param exitCode the exit code that a shell would return, also if the command cannot be run
  /// @param lost whether the key was lost while the command ran
  /// @param hasStarted false if the command cannot be run
  record End(int exitCode, boolean lost, boolean hasStarted) {}

  GuardedCommand(Candidate candidate, CommandGuard guard) {
    this.command = guard.newRun();
    this.candidate = candidate;
    this.guard = guard;
    this.onLost = guard.onLost;
    boolean _ = atExit.set(); // Otherwise the command does not start, and the lease ends by itself.
  }

  static OptionSpec graceOption(Syntax syntax) {
    return syntax.duration(
        "--grace",
        "Time for the command to end after SIGTERM or Ctrl-C, before it is killed (default: 5s).",
        Durations::parseWait);
  }

  /// Runs the command until it ends.
  ///
  /// @param warning the text that reports a loss
  End run(List<String> words, String warning, Report report) throws InterruptedException {
    return run(words, Map.of(), null, () -> {}, warning, report);
  }

  /// @param more variables besides those of the lock
  /// @param input the command's standard input; null for that of this process
  /// @param lasting is run if the command does not end at once
  End run(
      List<String> words,
      Map<String, String> more,
      @Nullable Bytes input,
      Runnable lasting,
      String warning,
      Report report)
      throws InterruptedException {
    Map<String, String> variables = new TreeMap<>(more);
    variables.put("RAFTCTL_FENCE", String.valueOf(candidate.fence()));
    WatchCommand.add("RAFTCTL_LOCK_KEY", candidate.key(), variables);
    PassedSignals signals = new PassedSignals();
    signals.passUserSignals();
    signals.replaceStops(this::suspend);
    guard.prepare(command.mark());
    try {
      Process process;
      try {
        process =
            input == null
                ? command.start(words, variables, report.console())
                : command.start(words, variables, input.shared(), report.console());
      } catch (ClusterException e) {
        report.fail(e.problem());
        return new End(CommandRun.exitCode(e), false, false);
      }
      guard.guard(process);
      signals.passTo(process);
      Runnable react = () -> reactToLoss(process, warning, report);
      Thread reaction =
          Thread.ofPlatform().daemon().name("guard").unstarted(() -> afterLoss(react));
      try {
        if (!process.waitFor(MOMENT)) {
          reaction.start();
          lasting.run();
        }
        int exitCode = command.awaitEnd();
        if (candidate.isLost()) {
          react.run(); // That thread may not have run since this process was continued.
        }
        return end(exitCode);
      } finally {
        reaction.interrupt();
      }
    } finally {
      guard.release();
    }
  }

  private void afterLoss(Runnable action) {
    try {
      candidate.awaitLoss();
      action.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // The command has ended.
    }
  }

  private synchronized End end(int exitCode) {
    over = true;
    return new End(exitCode, lost, true);
  }

  private synchronized void reactToLoss(Process process, String warning, Report report) {
    if (over || lost) {
      return;
    }
    lost = true;
    Signal signal = onLost.signal();
    if (onLost.kills()) {
      command.kill();
    } else if (signal != null) {
      signal.sendTo(List.of(process.toHandle()));
    }
    report.warn(WarningCode.LOST, warning);
  }

  /// Stops the command together with this process, which renews no lease while it is stopped.
  private void suspend() {
    if (suspended.getAndSet(true)) {
      return;
    }
    LockSupport.parkNanos(STOP_DELAY_NANOS);
    List<ProcessHandle> processes = command.processes();
    Signal.STOP.sendTo(processes);
    Signal.STOP.sendTo(List.of(ProcessHandle.current())); // Returns after SIGCONT.
    suspended.set(false);
    if (!(candidate.isLost() && onLost.kills())) {
      Signal.CONT.sendTo(processes);
    }
  }

  /// Deletes the key once the command and all processes that it has started have ended.
  void leaveAtExit() {
    command.end();
    candidate.close();
  }

  /// Leaves the key and its lease to the caller. The command must have ended.
  void detach() {
    isDetached = atExit.unset();
  }

  /// Deletes the key, unless it was detached. The command must have ended.
  @Override
  public void close() {
    if (!isDetached && atExit.unset()) {
      candidate.close();
    }
  }
}
