package io.raftctl.cli.operator;

import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.status.ClusterStatus;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.NegativeCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import io.raftctl.client.NodeSelector;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `leader transfer`: makes another node the leader.
public final class LeaderCommand extends Subcommand {
  @SuppressWarnings("UnusedVariable") // It declares the parameter, which has one possible value.
  private final PositionalParamSpec action = syntax.choice("ACTION", List.of("transfer"), "");

  private final PositionalParamSpec target =
      syntax.parameter(
          "1", "0..1", "NODE", "The new leader: an id or follower (default: the most up-to-date).");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Transfer the leadership to another node.

    The leader first brings the new one up to date, and accepts no commands meanwhile. It
    stays the leader if that fails. A leader that is stopped with SIGTERM transfers the
    leadership, too. Exit code 1: a node other than NODE leads now.

    Examples:
      raftctl leader transfer
      raftctl leader transfer 2
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    AdminClient cluster = client.admin(report.console());
    String word = target.getValue();
    if (word == null || word.equals("follower")) {
      return transfer(cluster, null, report);
    }
    List<String> nodes = NodeSelector.of(cluster.status()).select(List.of(word));
    return nodes.size() == 1
        ? transfer(cluster, nodes.getFirst(), report)
        : report.misused("only one node can lead, and '" + word + "' names several", "name one");
  }

  private static ExitCode transfer(AdminClient cluster, @Nullable String target, Report report) {
    ClusterStatus status = cluster.transfer(target);
    String leader = String.valueOf(status.leader());
    report.print(
        leader + " leads term " + status.term(),
        JsonData.of("leader", leader).and("term", status.term()));
    return target == null || target.equals(leader)
        ? ExitCode.DONE
        : report.negative(
            NegativeCode.NOT_LEADER, "node " + leader + " leads instead of " + target, "try again");
  }
}
