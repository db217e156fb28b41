package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.snapshot.RestoreFlags;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.script.CommandLine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Function;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `local-cluster`: starts a cluster with a prompt, or acts on an existing one.
public final class LocalClusterCommand extends Subcommand {
  /// The folder for clusters without `--data`, below the current directory.
  static final String DATA_FOLDER = "raftctl-data";

  static final String PAPER_HELP =
      "No PreVote and CheckQuorum: a cut-off leader does not step down.";

  private static final String DEFAULT_NAME = "local";

  /// The actions that, like a start, delete abandoned ephemeral clusters.
  private static final List<String> CLEARING = List.of("ls", "rm");

  private final Function<Report, CommandLine> commandLine;
  private final OptionSpec nodes =
      syntax.integer("-n,--nodes", "N", "Number of nodes at the first start (default: 3).");
  private final OptionSpec name =
      syntax.option("--name", "NAME", "Name of the cluster (default: local).");
  private final OptionSpec data =
      syntax.dataDirectory(
          "--data", "Directory of the data and logs (default: ./raftctl-data/NAME).");
  private final OptionSpec ephemeral =
      syntax.flag("--ephemeral", "Use a temporary directory, and delete it at the end.");
  private final OptionSpec basePort =
      syntax.integer(
          "--base-port",
          "P",
          "Node 1 uses the ports P and P+1000 (HTTP), node 2 the next ones"
              + " (default: $RAFTCTL_BASE_PORT, else 7001 or the next free ports).");
  private final OptionSpec slow =
      syntax.integer("--slow", "N", "Slow everything down N times, up to 50, for demonstrations.");
  private final OptionSpec paper = syntax.flag("--paper", PAPER_HELP);
  private final OptionSpec tls =
      syntax.flag("--tls", "Use TLS, with certificates that are made for this cluster.");
  private final OptionSpec restore =
      syntax.file("--restore", "FILE", "Start from a snapshot; see 'raftctl snapshot'.");
  private final RestoreFlags changes = new RestoreFlags(syntax);
  private final ProgramOptions program =
      new ProgramOptions(
          syntax, "that of the last start, else $RAFTCTL_EXEC, else the built-in store");
  private final OptionSpec script =
      syntax.file("--script", "FILE", "Run the lines of this file; - is standard input.");
  private final OptionSpec detach = syntax.flag("--detach", "Start the cluster in the background.");
  private final OptionSpec open = syntax.flag("--open", "Open the cluster's web UI in a browser.");
  private final PositionalParamSpec action =
      syntax.choice("ACTION", ClusterActions.NAMES, "start a cluster");
  private final PositionalParamSpec target =
      syntax.name(
          "1",
          "0..1",
          "CLUSTER",
          "Name or directory. Optional for attach and stop if only one runs.");

  /// @param commandLine all other commands, for the prompt
  public LocalClusterCommand(Function<Report, CommandLine> commandLine) {
    this.commandLine = commandLine;
  }

  @Override
  protected String help() {
    return """
    Start a cluster of node processes on this machine.

      ls              list the local clusters
      attach CLUSTER  open a prompt for a cluster in the background
      stop CLUSTER    stop its nodes, and keep its data
      rm CLUSTER      delete the data of a stopped cluster

    On a terminal, a prompt opens. Otherwise the lines of standard input are run until one
    fails. The cluster stops at the end of the input. The next start uses its data again.

    Examples:
      raftctl local-cluster
      raftctl local-cluster --exec 'BC_LINE_LENGTH=0 bc -l 2>&1'
      printf 'kill leader\\nwait leader\\nstatus\\n' | raftctl local-cluster -n 5
      raftctl local-cluster --detach --name demo && raftctl local-cluster stop demo
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException {
    ClusterRegistry registry = ClusterRegistry.ofUser(report.console().env());
    String chosen = action.getValue();
    if (chosen != null) {
      refuseUnusedOptions(chosen);
    }
    if (chosen == null || CLEARING.contains(chosen)) {
      registry.deleteAbandoned(Path.of(System.getProperty("java.io.tmpdir")));
    }
    if (chosen == null) {
      return start(registry, report);
    }
    ClusterActions actions =
        new ClusterActions(registry, session(report), script.getValue(), target.getValue());
    return actions.run(chosen, report);
  }

  private ExitCode start(ClusterRegistry registry, Report report) throws IOException {
    if (Options.isSet(detach) && script.getValue() != null) {
      throw ClusterException.usage(
          "--detach and --script cannot be combined",
          "run the script with 'local-cluster attach --script'");
    }
    for (OptionSpec option : changes.all()) {
      if (Options.isSet(option) && restore.getValue() == null) {
        throw ClusterException.usage(option.longestName() + " needs --restore", "name a snapshot");
      }
    }
    ClusterSession session = session(report);
    if (Options.isSet(detach)) {
      return session.detach(plan(report.console()), registry, preparation(report));
    }
    ClusterSession.Input input = session.open(script.getValue());
    LocalCluster cluster =
        LocalCluster.start(
            plan(report.console()), registry, JavaNodeProgram.small(), preparation(report));
    return session.supervise(cluster, input);
  }

  private ClusterPlan plan(Console console) {
    String called = Options.valueOr(name, DEFAULT_NAME);
    String place = data.getValue();
    if (place != null && Options.isSet(ephemeral)) {
      throw ClusterException.usage(
          "--data and --ephemeral cannot be combined", "leave out one of them");
    }
    Path folder = place == null ? Path.of(DATA_FOLDER).resolve(called) : Path.of(place);
    ClusterPlan plan =
        new ClusterPlan(
            called,
            new ClusterDirectory(console.directory().resolve(folder)),
            number(nodes),
            number(basePort),
            Options.isSet(ephemeral),
            Options.isSet(detach),
            Options.valueOr(slow, 1),
            Options.isSet(paper),
            OptionalInt.empty());
    plan.check();
    if (Options.isSet(ephemeral)) {
      program.choice(console.env()).check();
      return plan.in(ClusterDirectory.temporary(called));
    }
    program.choice(console.env(), plan.directory()).check();
    program.requireFit(plan);
    return plan;
  }

  private ClusterPreparation preparation(Report report) {
    Console console = report.console();
    String file = restore.getValue();
    ClusterPreparation state =
        file == null
            ? ClusterPreparation.NONE
            : new RestoredCluster(
                console.directory().resolve(file), file, changes.chosen(), report);
    return cluster -> {
      state.prepare(cluster);
      program.preparation(console.env()).prepare(cluster);
      ClusterCertificates.preparation(Options.isSet(tls)).prepare(cluster);
    };
  }

  private ClusterSession session(Report report) {
    return new ClusterSession(report, commandLine, Options.isSet(open));
  }

  private void refuseUnusedOptions(String chosen) {
    String hint = "use it when you start a cluster";
    Options.refuse(
        action, hint, nodes, name, data, ephemeral, basePort, slow, paper, tls, restore, detach);
    Options.refuse(action, hint, changes.all());
    Options.refuse(action, hint, program.all());
    if (!chosen.equals("attach")) {
      Options.refuse(action, "use it with 'local-cluster attach'", script, open);
    }
  }

  static OptionalInt number(OptionSpec option) {
    Integer value = option.getValue();
    return value == null ? OptionalInt.empty() : OptionalInt.of(value);
  }
}
