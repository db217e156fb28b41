package io.raftctl.cli.local;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.child.ChildCommand;
import io.raftctl.cli.child.CommandRun;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.repl.PassedSignals;
import io.raftctl.lab.script.CommandLine;
import io.raftctl.security.ClientCredentials;
import io.raftctl.system.process.GroupSignal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `with-cluster`: runs a command, such as a test, with a temporary cluster.
///
/// The command has the streams of this process. The cluster ends after the command, also if this
/// process gets a signal.
public final class WithClusterCommand extends Subcommand {
  /// Variables of `etcdctl` that the user may have set for another cluster. With them, it would use
  /// TLS, log in, or look up other endpoints.
  private static final List<String> ETCDCTL_VARIABLES =
      List.of(
          "ETCDCTL_CACERT",
          "ETCDCTL_CERT",
          "ETCDCTL_KEY",
          "ETCDCTL_USER",
          "ETCDCTL_PASSWORD",
          "ETCDCTL_DISCOVERY_SRV");

  private final IntConsumer exit;
  private final Function<Report, CommandLine> commandLine;
  private final ChildCommand command = new ChildCommand(syntax, 0, "The command to run, after --.");
  private final OptionSpec nodes =
      syntax.integer("-n,--nodes", "N", "Number of nodes (default: 3).");
  private final OptionSpec keep =
      syntax.flag(
          "--keep-on-failure",
          "Keep the data and logs of the nodes if the command fails, and print where they are.");
  private final OptionSpec faults =
      syntax.file("--faults", "FILE", "Run this script of faults beside the command.");
  private final OptionSpec paper = syntax.flag("--paper", LocalClusterCommand.PAPER_HELP);
  private final ProgramOptions program = new ProgramOptions(syntax, "the built-in store");

  /// @param exit ends this process with the exit code of the command
  /// @param commandLine all other commands, for scripts of faults
  public WithClusterCommand(IntConsumer exit, Function<Report, CommandLine> commandLine) {
    this.commandLine = commandLine;
    this.exit = exit;
  }

  @Override
  protected String help() {
    return """
    Run a command with a cluster of its own.

    Starts nodes on free ports of this machine, runs the command, and removes the nodes and
    their data. The exit code is that of the command. The command finds the nodes in
    RAFTCTL_ENDPOINTS and ETCDCTL_ENDPOINTS, as HOST:PORT,HOST:PORT,…

        The command may break the cluster, with 'raftctl kill' and the like. A script of --faults
        has lines of the prompt, such as 'sleep 1s' and 'pause leader --for 2s', and ends with the
        command. If a line fails and the command succeeds, the exit code is 6.

    Examples:
      raftctl with-cluster -- sh -c 'raftctl put k v && raftctl get k'
      raftctl with-cluster -n 1 --keep-on-failure -- env
    """;
  }

  @Override
  public ExitCode run(Report report) throws InterruptedException {
    List<String> words = command.words();
    if (words.isEmpty()) {
      return report.misused("with-cluster needs a command", "put it after --");
    }
    program.choice(Map.of()).check();
    ClusterPlan plan = plan();
    ClusterSession session = new ClusterSession(report, commandLine, false);
    String file = faults.getValue();
    FaultScript script =
        file == null
            ? null
            : new FaultScript(session, file, plan.nodes().orElse(ClusterPlan.NODES_DEFAULT));
    PassedSignals signals = new PassedSignals();
    int code;
    try (LocalCluster cluster = start(plan, report.console())) {
      session.keeper(cluster).start();
      ClusterSession.awaitLeader(cluster);
      code = run(words, cluster, script, signals, report);
    }
    if (code != 0) {
      signals.followEnd(code);
      exit.accept(code);
    }
    return ExitCode.DONE;
  }

  private ClusterPlan plan() {
    // The process id makes the name unique among running clusters.
    String name = "with-cluster-" + ProcessHandle.current().pid();
    OptionalInt count = LocalClusterCommand.number(nodes);
    ClusterPlan plan =
        new ClusterPlan(
            name,
            new ClusterDirectory(Path.of("")),
            count,
            OptionalInt.empty(),
            true,
            false,
            1,
            Options.isSet(paper),
            OptionalInt.of(Ports.randomBase()));
    plan.check(); // Before a directory is created.
    return plan;
  }

  private LocalCluster start(ClusterPlan plan, Console console) {
    ClusterRegistry registry = ClusterRegistry.ofUser(console.env());
    registry.deleteAbandoned(Path.of(System.getProperty("java.io.tmpdir")));
    return LocalCluster.start(
        plan.in(ClusterDirectory.temporary(plan.name())),
        registry,
        JavaNodeProgram.small(),
        program.preparationIn(console.directory().toAbsolutePath()));
  }

  private int run(
      List<String> words,
      LocalCluster cluster,
      @Nullable FaultScript script,
      PassedSignals signals,
      Report report)
      throws InterruptedException {
    int own;
    try (GroupSignal groupSignal = new GroupSignal()) {
      CommandRun run = new CommandRun(CommandRun.GRACE, groupSignal);
      signals.passUserSignals();
      signals.passEndingSignals(run::end);
      try {
        signals.passTo(run.start(words, variables(cluster.description()), report.console()));
      } catch (ClusterException e) {
        report.fail(e.problem());
        return CommandRun.exitCode(e);
      }
      if (script != null) {
        script.start(cluster);
      }
      own = run.awaitEnd(); // After a signal, its children may still use the cluster.
    }
    // A test that did not get its faults must not pass.
    int code = script != null && script.end() && own == 0 ? ExitCode.FAILED.code() : own;
    if (code != 0 && Options.isSet(keep)) {
      cluster.keep();
      report.failed(
          own == 0 ? "the script of faults failed" : "the command failed with exit code " + code,
          "the data and logs of the nodes are in " + cluster.description().directory());
    }
    return code;
  }

  private static Map<String, String> variables(ClusterDescription cluster) {
    String endpoints = cluster.endpoints();
    Map<String, String> variables = new TreeMap<>();
    ClientCredentials.VARIABLES.forEach(name -> variables.put(name, "")); // Unsets it.
    ETCDCTL_VARIABLES.forEach(name -> variables.put(name, ""));
    variables.put(Endpoints.VARIABLE, endpoints);
    variables.put(LocalClusterOption.DIRECTORY_VARIABLE, cluster.directory().toString());
    variables.put("ETCDCTL_ENDPOINTS", endpoints);
    variables.put("ETCDCTL_API", "3"); // Older releases of etcdctl use version 2 without it.
    return variables;
  }
}
