package io.raftctl.cli.store;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Syntax;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.WorkQueue;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;

/// The command and the options of `get --take -- CMD`, which runs a job under its lock.
final class JobWorker {
  private final ChildCommand command;
  private final OptionSpec ttl;
  private final OptionSpec onLost;
  private final OptionSpec grace;

  JobWorker(Syntax syntax) {
    command =
        new ChildCommand(
            syntax, 1, "With --prefix --take: the command that runs the job, after --.");
    ttl =
        syntax.duration(
            "--ttl",
            "The job is free again after this time if CMD fails or this host dies (default: 10s).",
            Durations::parseTtl);
    onLost = OnLost.option(syntax, "job's lock");
    grace = GuardedCommand.graceOption(syntax);
  }

  /// The command with its arguments; empty without one.
  ///
  /// @throws ClusterException if its options are given without it
  List<String> words() {
    List<String> words = command.words();
    if (words.isEmpty() && Stream.of(ttl, onLost, grace).anyMatch(it -> it.getValue() != null)) {
      throw ClusterException.usage(
          "--ttl, --on-lost and --grace need a command",
          "put it after --; 'raftctl ttl K' shows how long a key has left");
    }
    return words;
  }

  Duration ttl() {
    return Options.valueOr(ttl, GuardedCommand.TTL);
  }

  /// Runs the command, and deletes the job if it succeeds.
  ///
  /// @return the exit code
  int run(List<String> words, WorkQueue.HeldJob job, WorkQueue queue, Report report)
      throws InterruptedException {
    KeyValue pair = job.pair();
    OnLost action = OnLost.of(onLost);
    String warning = "the lock of the job '" + pair.key() + "' was lost";
    try (GuardedCommand guarded =
        new GuardedCommand(job.lock(), action, Options.valueOr(grace, CommandRun.GRACE))) {
      GuardedCommand.End end = guarded.run(words, variables(pair), pair.value(), warning, report);
      // A command may react to a signal with exit code 0, although it has not done its work.
      if (end.lost() && !action.ignores()) {
        return GuardedCommand.LOST;
      }
      if (end.exitCode() != 0) {
        guarded.abandon(); // The rest of the lease is the pause before the next attempt.
      } else if (!guarded.command.wasInterrupted()) {
        queue.finish(job);
      }
      return end.exitCode();
    }
  }

  private static Map<String, String> variables(KeyValue job) {
    Map<String, String> variables = new TreeMap<>();
    WatchCommand.add("RAFTCTL_JOB_KEY", job.key(), variables);
    WatchCommand.add("RAFTCTL_JOB_VALUE", job.value(), variables);
    variables.put("RAFTCTL_JOB_ATTEMPT", String.valueOf(job.version() - 1));
    return variables;
  }
}
