package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.client.store.logic.JobAttempt;
import io.raftctl.client.store.logic.RetryPolicy;
import io.raftctl.store.request.Bytes;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/// The command and the options of `get --take -- CMD`.
final class WorkerOptions {
  private static final Duration BACKOFF = Duration.ofSeconds(2);
  private static final Duration GRACE = Duration.ofMinutes(1);

  /// A call for one job frees it within `--ttl` so many times, unless it has `--backoff`.
  private static final int EVEN_ATTEMPTS = 5;

  private final ChildCommand command;
  private final OptionSpec follow;
  private final OptionSpec untilEmpty;
  private final OptionSpec backoff;
  private final OptionSpec attemptsMax;
  private final OptionSpec deadLetter;
  private final OptionSpec grace;
  private final OptionSpec ttl;

  WorkerOptions(Syntax syntax) {
    command =
        new ChildCommand(
            syntax, 1, "With --prefix --take, after --: the command that gets each job.");
    follow = syntax.flag("--follow", "Keep running jobs, across failures and outages.");
    untilEmpty = syntax.flag("--until-empty", "Keep running jobs until none is left.");
    backoff =
        syntax.duration(
            "--backoff",
            "Wait of a failed job, which doubles with each attempt (default: 2s).",
            Durations::parseTtl);
    attemptsMax =
        syntax.parsed(
            "--max-attempts",
            "N",
            "Set a job aside after N failed attempts (default: never).",
            text ->
                Options.wholeNumber(
                    text,
                    1,
                    Integer.MAX_VALUE,
                    "'" + text + "' is not a whole number of 1 or more"));
    deadLetter =
        syntax.option(
            "--dead-letter", "PREFIX", "Set jobs aside under this prefix (default: failed/).");
    grace =
        syntax.duration(
            "--grace",
            "Time for the running job to finish after SIGTERM (default: 1m).",
            Durations::parseWait);
    ttl =
        syntax.duration(
            "--ttl",
            "Free the job after this time if the worker dies (default: 10s).",
            Durations::parseTtl);
  }

  /// The command with its arguments; empty without one.
  ///
  /// @throws ClusterException if an option is given without it
  List<String> words() {
    List<String> words = command.words();
    for (OptionSpec option :
        List.of(ttl, follow, untilEmpty, backoff, attemptsMax, deadLetter, grace)) {
      if (words.isEmpty() && option.getValue() != null) {
        String hint =
            option.equals(ttl)
                ? "; 'raftctl ttl K' shows how long a key has left"
                : option.equals(follow) ? "; 'raftctl watch' follows the changes of keys" : "";
        throw ClusterException.usage(
            option.longestName() + " needs a command", "put it after --" + hint);
      }
    }
    return words;
  }

  /// @param waits whether `--wait` is given
  void refuseConflicts(Bytes queue, boolean waits) {
    if (isLasting() && (waits || (Options.isSet(follow) && endsWhenEmpty()))) {
      throw ClusterException.usage(
          "--follow, --until-empty and --wait exclude each other", "choose one");
    }
    if (attemptsMax.getValue() == null) {
      if (deadLetter.getValue() != null) {
        throw ClusterException.usage("--dead-letter needs --max-attempts", "add --max-attempts 5");
      }
      return;
    }
    for (Bytes aside : List.of(deadLetter(), JobAttempt.reasons(deadLetter()))) {
      if (aside.with(queue).startsWith(queue)) {
        throw ClusterException.usage(
            "jobs under '%s' would still be in the queue '%s'".formatted(aside, queue),
            "choose another prefix with --dead-letter");
      }
    }
  }

  /// Whether the worker runs more than one job.
  boolean isLasting() {
    return Options.isSet(follow) || endsWhenEmpty();
  }

  boolean endsWhenEmpty() {
    return Options.isSet(untilEmpty);
  }

  /// Whether a signal lets the running job finish.
  boolean drains() {
    return isLasting() || grace.getValue() != null;
  }

  Duration grace() {
    return Options.valueOr(grace, drains() ? GRACE : CommandRun.GRACE);
  }

  Duration ttl() {
    return Options.valueOr(ttl, GuardedCommand.TTL);
  }

  RetryPolicy retries() {
    long max = Options.valueOr(attemptsMax, Long.MAX_VALUE);
    return isLasting() || backoff.getValue() != null
        ? new RetryPolicy(Options.valueOr(backoff, BACKOFF), 1, max, deadLetter())
        : new RetryPolicy(ttl().multipliedBy(2).dividedBy(3), EVEN_ATTEMPTS, max, deadLetter());
  }

  private Bytes deadLetter() {
    return Bytes.of(Options.valueOr(deadLetter, "failed/"));
  }
}
