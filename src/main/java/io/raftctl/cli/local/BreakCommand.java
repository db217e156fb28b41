package io.raftctl.cli.local;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import io.raftctl.api.Times;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.FaultRequests;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `kill`, `start`, `pause`, `resume`, `partition`, `delay` and `heal`: the verbs of the prompt as
/// commands of the shell. The keeper of the cluster runs them, and this process prints its reply.
public final class BreakCommand extends Subcommand {
  private static final List<String> TIMED = List.of("kill", "pause", "partition", "delay");

  private final String verb;
  private final @Nullable PositionalParamSpec nodes;
  private final @Nullable OptionSpec lasts;
  private final LocalClusterOption target;

  /// @param verb one of [io.raftctl.lab.script.ShellFaults#NAMES]
  public BreakCommand(String verb) {
    this.verb = verb;
    String description =
        switch (verb) {
          case "delay" ->
              "An id, leader, follower or all. The last argument is the delay, up to 1m, or off.";
          case "partition" -> "An id, leader or follower; '|' separates sides.";
          default -> "An id, leader, follower or all.";
        };
    this.nodes = verb.equals("heal") ? null : syntax.parameter("0..*", "1..*", "NODE", description);
    this.lasts = TIMED.contains(verb) ? Durations.ofFault(syntax) : null;
    this.target = new LocalClusterOption(syntax);
  }

  @Override
  protected String help() {
    return switch (verb) {
      case "kill" ->
          """
          Kill nodes of a local cluster, as a crash would.

          Exit code 1: a named node is down.

          Examples:
            raftctl with-cluster -n 3 -- sh -c 'raftctl kill leader --for 1s && raftctl put k v'
          """;
      case "start" ->
          """
          Start nodes of a local cluster that are down.

          Returns when they serve. They end with the cluster. Exit code 1: a named node runs.

          Examples:
            raftctl with-cluster -- sh -c 'raftctl kill all && raftctl start all'
          """;
      case "pause" ->
          """
          Freeze nodes of a local cluster.

          Their connections stay open, but nothing answers. Exit code 1: a named node does not run.

          Examples:
            raftctl with-cluster -- sh -c 'raftctl pause leader --for 1s && raftctl put k v'
          """;
      case "resume" ->
          """
          End the pause of nodes of a local cluster.

          Exit code 1: a named node is not paused.

          Examples:
            raftctl with-cluster -- sh -c 'raftctl pause 1 && raftctl resume all'
          """;
      case "partition" ->
          """
          Cut all links between groups of nodes of a local cluster.

          Nodes that are not named form one more side. Clients still reach all nodes. Without
          --for, the partition replaces all earlier cuts and blocks.

          Examples:
            raftctl with-cluster -n 3 -- raftctl partition '1 | 2 | 3' --for 5s
          """;
      case "delay" ->
          """
          Slow down the links of a local cluster.

          Each message that the nodes send to other nodes is held back. Exit code 1: a named node
          is down.

          Examples:
            raftctl with-cluster -- sh -c 'raftctl delay leader 100ms && raftctl put k v'
          """;
      default ->
          """
          End all cuts, blocks and delays of a local cluster.

          Nodes that are down or paused stay so; see 'raftctl start' and 'raftctl resume'.

          Examples:
            raftctl with-cluster -n 3 -- sh -c 'raftctl partition leader && raftctl heal'
          """;
    };
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(verb));
    words.addAll(nodes == null ? List.of() : Options.all(nodes));
    Duration time = lasts == null ? null : lasts.getValue();
    if (time != null) {
      words.addAll(List.of("--for", Times.text(time)));
    }
    ClusterDescription cluster = target.find(report.console());
    JsonObject reply = FaultRequests.ask(cluster, words);
    Problem problem = Problem.fromJson(reply.getObject("problem", new JsonObject()));
    List<String> lines = Json.texts(reply, "lines");
    if (!report.json()) {
      lines.forEach(report::line);
    } else if (problem == null || !lines.isEmpty()) {
      JsonObject data = reply.getObject("data");
      if (!List.of("partition", "heal").contains(verb)) {
        data.putIfAbsent("nodes", new JsonArray()); // `all` may have found none.
      }
      report.line(data);
    }
    return problem == null ? ExitCode.DONE : report.actionFailed(new ClusterException(problem));
  }
}
