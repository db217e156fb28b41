package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.script.CommandLine;
import java.nio.file.Path;
import java.util.function.Function;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `keep-faults`: the [io.raftctl.lab.cluster.FaultKeeper] of a detached cluster. Only raftctl runs
/// it.
public final class KeepFaultsCommand extends Subcommand {
  private final Function<Report, CommandLine> commandLine;
  private final PositionalParamSpec directory =
      syntax.name("0", "1", "DIR", "The directory of the cluster.");

  public KeepFaultsCommand(Function<Report, CommandLine> commandLine) {
    this.commandLine = commandLine;
  }

  @Override
  protected String help() {
    return "Run the faults of a detached cluster until it stops.";
  }

  @Override
  public ExitCode run(Report report) {
    String place = directory.getValue();
    ClusterDescription cluster =
        new ClusterDirectory(Path.of(place))
            .read()
            .filter(ClusterDescription::detached)
            .orElseThrow(() -> ClusterException.usage("no detached cluster is in " + place, ""));
    ClusterRegistry registry = ClusterRegistry.ofUser(report.console().env());
    new ClusterSession(report, commandLine, false)
        .keeper(LocalCluster.attach(cluster, registry, JavaNodeProgram.small()))
        .run();
    return ExitCode.DONE;
  }
}
