package io.raftctl.cli.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.submit.ExactReply;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.store.Candidate;
import io.raftctl.client.store.StoreClient;
import io.raftctl.client.store.WatchFeed;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.server.routes.KeyJson;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `elect`: keeps one instance of a command running on one of several hosts.
public final class ElectCommand extends Subcommand {
  private static final long PAUSE_MILLIS = 1000;

  private final IntConsumer exit;
  private final PositionalParamSpec name =
      syntax.name("0", "1", "NAME", "The name of the election.");
  private final ChildCommand command = new ChildCommand(syntax, 1, "The command to run, after --.");
  private final OptionSpec observe =
      syntax.flag(
          "--observe", "Print the leader, or run the command, now and after each election.");
  private final OptionSpec value =
      syntax.option("--value", "V", "The text that observers see (default: the process id).");
  private final OptionSpec ttl =
      syntax.duration(
          "--ttl",
          "Elect another leader after this time if a host dies (default: 10s).",
          Durations::parseTtl);
  private final OptionSpec onLost = OnLost.option(syntax, "election");
  private final OptionSpec grace = GuardedCommand.graceOption(syntax);
  private final ClientOptions client = ClientOptions.ofEndlessCommand(syntax);

  /// @param exit ends this process with an exit code of the command
  public ElectCommand(IntConsumer exit) {
    this.exit = exit;
  }

  @Override
  protected String help() {
    return """
    Keep a command running on one of several hosts.

    Run the same line on each host. The command starts on the host that is elected. If
    no node has answered for most of --ttl, or its key or lease was deleted, this host
    loses the election: the command is killed, and the host takes part in the next one.
    When the command ends by itself, elect ends with its exit code, and another host is
    elected.

    With --observe, the host cannot be elected. A command then gets the --value of the
    leader in RAFTCTL_LEADER and on its standard input.

    Examples:
      raftctl elect scheduler --value "$HOSTNAME" -- sh -c 'echo elected'
      raftctl elect scheduler --observe
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> words = command.words();
    if (words.isEmpty() && !Options.isSet(observe)) {
      return report.misused("elect needs a command or --observe", "put a command after --");
    }
    if (Options.isSet(observe)
        && Stream.of(value, ttl, onLost, grace).anyMatch(it -> it.getValue() != null)) {
      return report.misused(
          "--observe does not take --value, --ttl, --on-lost or --grace",
          "they are for hosts that can be elected");
    }
    StoreClient store = new StoreClient(client.client(report.console()));
    if (Options.isSet(observe)) {
      if (words.isEmpty()) {
        report.console().exitWithReader();
      }
      return observe(words, store, report);
    }
    int code = campaign(words, store, report);
    if (code != 0) {
      exit.accept(code);
    }
    return ExitCode.DONE;
  }

  /// Takes part in elections until the command ends by itself, and returns its exit code.
  private int campaign(List<String> words, StoreClient store, Report report)
      throws InterruptedException {
    Bytes seen = Bytes.of(Options.valueOr(value, String.valueOf(ProcessHandle.current().pid())));
    Duration time = Options.valueOr(ttl, GuardedCommand.TTL);
    OnLost action = OnLost.of(onLost);
    String warning = "this host no longer leads '" + name.getValue() + "'";
    Candidate last = null;
    while (true) {
      try {
        Candidate candidate = new Candidate(name.getValue(), seen, time, store);
        try (CommandGuard guard =
                new CommandGuard(action, Options.valueOr(grace, CommandRun.GRACE));
            GuardedCommand guarded = new GuardedCommand(candidate, guard)) {
          if (last != null) {
            last.revokeIfLost();
          }
          last = candidate;
          candidate.awaitVictory(null);
          GuardedCommand.End end = guarded.run(words, warning, report);
          if (!end.lost() || action.ignores()) {
            return end.exitCode();
          }
        }
      } catch (ClusterException e) {
        boolean isTemporary = e.is(ErrorCode.UNAVAILABLE) || e.is(ErrorCode.INDETERMINATE);
        // Before the first candidacy, the addresses may be wrong. Later they are known to be right,
        // and the cluster may answer again.
        if (last == null || !isTemporary) {
          throw e;
        }
        Thread.sleep(PAUSE_MILLIS);
      }
    }
  }

  private ExitCode observe(List<String> words, StoreClient store, Report report)
      throws InterruptedException {
    Bytes election = Bytes.of(name.getValue());
    KeyRange all = LockClaim.all(election);
    KeyValue last = null;
    while (!report.console().isClosed()) {
      StoreClient.Pairs now = store.read(Request.Range.of(all), false);
      KeyValue leader = LockClaim.winner(election, now.pairs());
      if (leader != null && !leader.equals(last)) {
        tell(leader, words, report);
      }
      last = leader;
      awaitChange(store.watch(all, now.revision() + 1, false), report);
    }
    return ExitCode.DONE;
  }

  /// Waits until a key may have changed, or until the output is closed.
  private static void awaitChange(WatchFeed feed, Report report) {
    try (feed) {
      boolean changed = false;
      while (!changed && !report.console().isClosed()) { // This also flushes the output.
        changed = !feed.take().events().isEmpty();
      }
    } catch (ClusterException e) {
      if (e.is(ErrorCode.UNAVAILABLE)) {
        throw ClusterException.unavailable(
            e.problem().message(), "try again; a longer --timeout outlasts longer outages");
      }
      if (!e.is(ErrorCode.NEGATIVE)) { // Compacted changes do not matter here.
        throw e;
      }
    }
  }

  /// Prints a leader, or runs the command for it.
  private static void tell(KeyValue leader, List<String> words, Report report)
      throws InterruptedException {
    if (!words.isEmpty()) {
      Map<String, String> variables = new TreeMap<>();
      WatchCommand.add("RAFTCTL_LEADER", leader.value(), variables);
      variables.put("RAFTCTL_FENCE", String.valueOf(leader.createRevision()));
      CommandRun.runFor(
          "after an election",
          "correct it, and start again",
          words,
          leader.value().toArray(),
          variables,
          report.console());
    } else if (report.json()) {
      JsonObject json = new JsonObject();
      KeyJson.add("leader", leader.value(), json);
      json.put("fence", leader.createRevision());
      report.line(json);
    } else {
      ExactReply.print(leader.value(), report);
    }
  }
}
