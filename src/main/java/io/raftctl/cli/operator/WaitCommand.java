package io.raftctl.cli.operator;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ClusterStatus;
import io.raftctl.api.Convergence;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.NodeReport;
import io.raftctl.api.Observation;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.JsonData;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.Endpoints;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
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
  private static final Pattern INDEX = Pattern.compile("index:([0-9]{1,18})");

  private final PositionalParamSpec condition =
      syntax.parameter("0", "1", "CONDITION", "leader, converged or index:N.");
  private final ClientOptions client = new ClientOptions(syntax, TIMEOUT, "the command");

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
    Check check =
        switch (wanted) {
          case "leader" -> WaitCommand::leader;
          case "converged" -> converged(new Convergence());
          default -> applied(index(wanted));
        };
    Endpoints endpoints = client.endpoints(report.console());
    Duration timeout = client.timeout(endpoints);
    Duration statusMax = STATUS_TIMEOUT.multipliedBy(endpoints.slow());
    Deadline deadline = Deadline.after(timeout);
    boolean answered = false;
    while (true) {
      Duration left = deadline.atMost(statusMax).remaining();
      try {
        JsonObject reached = check.of(new AdminClient(endpoints, left).status());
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
            "timeout",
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

  /// A condition for a cluster.
  private interface Check {
    /// The state that was reached, or null if it is not reached yet.
    @Nullable JsonObject of(ClusterStatus status);
  }

  private static long index(String wanted) {
    var index = INDEX.matcher(wanted);
    if (!index.matches()) {
      throw ClusterException.usage(
          "'" + wanted + "' is not a condition", "use leader, converged or index:N");
    }
    return Long.parseLong(index.group(1));
  }

  private static @Nullable JsonObject leader(ClusterStatus status) {
    return status.leader() == null
        ? null
        : JsonData.of("leader", status.leader()).and("term", status.term());
  }

  private static Check converged(Convergence convergence) {
    return status ->
        convergence.reached(status.observation(), List.of())
            ? at(convergence.index(), convergence.term())
            : null;
  }

  private static Check applied(long index) {
    return status -> {
      Observation observation = status.observation();
      List<String> nodes = observation.answers().stream().map(NodeReport::id).toList();
      return observation.caughtUp(nodes, index) ? at(index, status.term()) : null;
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
