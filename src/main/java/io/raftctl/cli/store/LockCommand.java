package io.raftctl.cli.store;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `lock`: runs a command while it holds a lock.
public final class LockCommand extends Subcommand {
  private final IntConsumer exit;
  private final PositionalParamSpec name = syntax.name("0", "1", "NAME", "The name of the lock.");
  private final ChildCommand command = new ChildCommand(syntax, 1, "The command to run, after --.");
  private final OptionSpec wait =
      syntax.duration(
          "--wait",
          "Give up if the lock is not free within this time; 0s tries once (default: no limit).",
          Durations::parseWait);
  private final OptionSpec busyCode =
      syntax.parsed(
          "-E,--conflict-exit-code",
          "N",
          "The exit code if the lock is not free within --wait (default: 1). With 0, nothing is"
              + " printed.",
          text ->
              (int)
                  Options.wholeNumber(
                      text, 0, 255, "'" + text + "' is not an exit code from 0 to 255"));
  private final OptionSpec ttl =
      syntax.duration(
          "--ttl",
          "The lock is free after this time if this host dies (default: 10s).",
          Durations::parseTtl);
  private final OptionSpec onLost = OnLost.option(syntax, "lock");
  private final OptionSpec grace = GuardedCommand.graceOption(syntax);
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  /// @param exit ends this process with an exit code of the command
  public LockCommand(IntConsumer exit) {
    this.exit = exit;
  }

  @Override
  protected String help() {
    return """
    Run a command that no other host may run at the same time.

    The exit code is that of the command, or 123 if it was killed because the lock was
    lost: no node has answered for most of --ttl, or its key or lease was deleted. The
    command gets a fencing token in RAFTCTL_FENCE: a number that is higher than any
    earlier holder's.

    With --wait, exit code 1, or that of -E, can also mean that the lock was not free.

    Examples:
      raftctl lock backup -- sh -c 'echo "backup $RAFTCTL_FENCE"'
      raftctl lock backup --wait 10s -- sleep 1
      raftctl lock backup --wait 0s -E 75 -- sleep 1
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> words = command.words();
    if (words.isEmpty()) {
      return report.misused("lock needs a command", "put it after --");
    }
    if (busyCode.getValue() != null && wait.getValue() == null) {
      return report.misused("-E needs --wait", "add --wait 0s to try once");
    }
    StoreClient store = new StoreClient(client.client(report.console()));
    Duration time = Options.valueOr(ttl, GuardedCommand.TTL);
    OnLost action = OnLost.of(onLost);
    Candidate candidate = new Candidate(name.getValue(), Bytes.EMPTY, time, store);
    int code;
    try (CommandGuard guard = new CommandGuard(action, Options.valueOr(grace, CommandRun.GRACE));
        GuardedCommand guarded = new GuardedCommand(candidate, guard)) {
      if (candidate.awaitVictory(wait.getValue())) {
        String warning = "the lock '" + name.getValue() + "' was lost";
        GuardedCommand.End end = guarded.run(words, warning, report);
        code = end.lost() && action.kills() ? GuardedCommand.LOST : end.exitCode();
      } else if (busyCode.getValue() == null) {
        return reportBusy(report);
      } else {
        code = busyCode.getValue();
        if (code != 0) {
          reportBusy(report);
        }
      }
    }
    if (code != 0) {
      exit.accept(code);
    }
    return ExitCode.DONE;
  }

  private ExitCode reportBusy(Report report) {
    return report.negative(
        NegativeCode.LOCKED,
        "the lock '" + name.getValue() + "' is not free",
        "try again, or give a longer --wait");
  }
}
