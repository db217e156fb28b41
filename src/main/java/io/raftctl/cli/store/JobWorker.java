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
import picocli.CommandLine.Model.OptionSpec;

/// The command and the option of `get --take -- CMD`, which runs a job under its lock.
final class JobWorker {
  private final ChildCommand command;
  private final OptionSpec ttl;

  JobWorker(Syntax syntax) {
    command =
        new ChildCommand(
            syntax, 1, "With --prefix --take: run a job; delete it only if CMD succeeds.");
    ttl =
        syntax.duration(
            "--ttl",
            "Free the job after this time if CMD fails or dies (default: 10s).",
            Durations::parseTtl);
  }

  /// The command with its arguments; empty without one.
  ///
  /// @throws ClusterException if `--ttl` is given without it
  List<String> words() {
    List<String> words = command.words();
    if (words.isEmpty() && ttl.getValue() != null) {
      throw ClusterException.usage(
          "--ttl needs a command",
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
    String warning = "the lock of the job '" + pair.key() + "' was lost";
    try (GuardedCommand guarded =
        new GuardedCommand(job.lock(), OnLost.KILLING, CommandRun.GRACE)) {
      GuardedCommand.End end = guarded.run(words, variables(pair), pair.value(), warning, report);
      if (end.lost()) {
        return GuardedCommand.LOST;
      }
      if (end.exitCode() != 0) {
        guarded.abandon(); // The rest of the lease is the pause before the next attempt.
      } else if (!guarded.command.wasInterrupted()) { // A trap may exit with 0 without the work.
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
