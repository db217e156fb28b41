package io.raftctl.cli.operator;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.JsonData;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.command.ClientOptions;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.AdminClient;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `log-level`: changes how much running nodes log.
public final class LogLevelCommand extends Subcommand {
  private final PositionalParamSpec level = syntax.choice("LEVEL", NodeLog.LEVELS, "");
  private final PositionalParamSpec nodes =
      syntax.name("1..*", "0..*", "NODE", "An id, leader or follower (default: all).");
  private final ClientOptions client = new ClientOptions(syntax);

  @Override
  protected String help() {
    return """
    Change the log level of running nodes, until their next start.

    Examples:
      raftctl log-level debug leader
      raftctl log-level info
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    AdminClient cluster = client.admin(report.console());
    List<String> named = Options.all(nodes);
    String wanted = level.getValue();
    ExitCode result = ExitCode.DONE;
    for (String id : named.isEmpty() ? cluster.status().ids() : cluster.ids(named)) {
      try {
        cluster.setLogLevel(id, wanted);
        report.print(
            "node %s logs at level %s".formatted(id, wanted),
            JsonData.of("node", id).and("level", wanted));
      } catch (ClusterException e) {
        result =
            report.fail(e.after("node " + id + ": ").problem()); // The other nodes still get it.
      }
    }
    return result;
  }
}
