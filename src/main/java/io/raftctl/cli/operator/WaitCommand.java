package io.raftctl.cli.operator;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.api.status.Convergence;
import io.raftctl.api.status.NodeReport;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `wait`: returns when the cluster has a leader, or when its nodes have caught up.
///
/// The prompt of a local cluster has its own `wait`, which checks the processes of that cluster.
public final class WaitCommand extends Subcommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// The time limit of one status request, if that much is left. A distant node that waits for a
  /// silent one needs more than 2 s for its answer. `--slow` of the cluster multiplies it.
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(5);

  private static final long PAUSE_MILLIS = 50;

  private final PositionalParamSpec condition =
      syntax.parameter("0", "1", "CONDITION", "leader, converged or index:N.");
  private final ClientOptions client = ClientOptions.ofWaitingCommand(syntax, TIMEOUT);

  @Override
  protected String help() {
    return """
    Wait until the cluster is ready.

      leader     a node leads a majority
      converged  all nodes that answer have applied what the leader's log held when the
                 wait began
      index:N    all nodes that answer have applied entry N

    Exit codes: 1 not within --timeout; 3 no node answers.

    Examples:
      raftctl wait leader
      raftctl wait converged --timeout 1m
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    String wanted = condition.getValue();
    Function<ClusterStatus, @Nullable JsonObject> check = check(wanted);
    Endpoints endpoints = client.endpoints(report.console());
    Duration timeout = client.timeout(endpoints);
    Duration statusMax = STATUS_TIMEOUT.multipliedBy(endpoints.slow());
    Deadline deadline = Deadline.after(timeout);
    boolean answered = false;
    while (true) {
      Duration left = deadline.atMost(statusMax).remaining();
      try {
        JsonObject reached = check.apply(new AdminClient(endpoints, left).status());
        answered = true;
        if (reached != null) {
          print(reached, report);
          return ExitCode.DONE;
        }
      } catch (ClusterException e) {
        boolean passes = e.is(ErrorCode.UNAVAILABLE); // The nodes may be starting.
        if (!passes || (!answered && isOver(deadline))) {
          throw e;
        }
      }
      if (isOver(deadline)) {
        return report.negative(
            NegativeCode.TIMEOUT,
            "'%s' was not reached within %.1f s".formatted(wanted, timeout.toMillis() / 1e3),
            "'raftctl status' shows the nodes");
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  /// Whether too little time is left for another status request after a pause.
  private static boolean isOver(Deadline deadline) {
    return deadline.remaining().toMillis() < 2 * PAUSE_MILLIS;
  }

  /// A check that returns the state that was reached, or null if it is not reached yet.
  private static Function<ClusterStatus, @Nullable JsonObject> check(String wanted) {
    if (wanted.equals("leader")) {
      return status ->
          status.leader() == null
              ? null
              : JsonData.of("leader", status.leader()).and("term", status.term());
    }
    if (wanted.equals("converged")) {
      Convergence goal = new Convergence();
      return status ->
          goal.reached(status.observation(), List.of()) ? at(goal.index(), goal.term()) : null;
    }
    if (!wanted.matches("index:[0-9]{1,18}")) {
      throw ClusterException.usage(
          "'" + wanted + "' is not a condition",
          "use leader, converged or index:N; for a key, use 'raftctl get K --wait TIME'");
    }
    long index = Long.parseLong(wanted.substring("index:".length()));
    return status -> {
      List<String> nodes = status.reports().stream().map(NodeReport::id).toList();
      return status.observation().caughtUp(nodes, index) ? at(index, status.term()) : null;
    };
  }

  private static JsonObject at(long index, long term) {
    return JsonData.of("index", index).and("term", term);
  }

  /// The text is the same as that of `wait` at the prompt.
  private static void print(JsonObject reached, Report report) {
    String what =
        reached.has("leader")
            ? "leader " + reached.getString("leader")
            : "converged at index " + reached.getLong("index");
    report.print(what + " term " + reached.getLong("term"), reached);
  }
}
