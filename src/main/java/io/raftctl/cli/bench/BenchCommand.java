package io.raftctl.cli.bench;

import io.raftctl.benchmark.ClusterLauncher;
import io.raftctl.benchmark.CommandTimes;
import io.raftctl.benchmark.Failovers;
import io.raftctl.benchmark.IdleCost;
import io.raftctl.benchmark.LoadRun;
import io.raftctl.benchmark.StartTimes;
import io.raftctl.benchmark.TemporaryCluster;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `bench`: measures throughput, latencies, and the times of starts and failovers.
public final class BenchCommand implements Subcommand {
  private final BenchOptions options = new BenchOptions();
  private final PositionalParamSpec what = Options.choice("BENCHMARK", Bench.NAMES, "load");

  @Override
  public CommandSpec spec() {
    CommandSpec spec =
        Options.command(
            "bench",
            "Measure the throughput, latencies and other times of a cluster.",
            "",
            "  load      throughput and latencies; each client waits for its answer",
            "  start     from the start of a new cluster to its first accepted write",
            "  failover  from killing the leader to the next accepted write",
            "  idle      processor time of the nodes of an unused cluster",
            "  command   durations of 'raftctl get' and 'raftctl status'",
            "",
            "The benchmarks 'load' and 'command' can use a running cluster (-e), and leave keys",
            "that begin with 'bench' in it. Otherwise, a temporary cluster is started.",
            "",
            "Exit codes of load: 1 if the first write was refused or no request succeeded, 3 if",
            "the first write was not applied, 4 if its outcome is unknown.",
            "",
            "Examples:",
            "  raftctl bench --clients 64 --reads 90 --time 30s",
            "  raftctl bench failover --runs 20");
    return options.addTo(spec.addPositional(what));
  }

  @Override
  public ExitCode run(Report report) throws ClusterException, InterruptedException {
    String named = what.getValue();
    Bench bench = named == null ? Bench.LOAD : Bench.valueOf(named.toUpperCase(Locale.ROOT));
    options.check(bench);
    return run(bench, options.launcher(bench, report.console()), report);
  }

  private ExitCode run(Bench bench, ClusterLauncher clusters, Report report)
      throws ClusterException, InterruptedException {
    BenchReport to = new BenchReport(report, bench.word());
    return switch (bench) {
      case LOAD -> load(clusters, report);
      case START -> to.timings(StartTimes.measure(clusters, options.runs(5)));
      case FAILOVER -> to.timings(Failovers.measure(clusters, options.runs(10)));
      case IDLE -> to.idle(IdleCost.measure(clusters, options.warmUp(bench), options.time()));
      case COMMAND -> command(clusters, to, report.console());
    };
  }

  private ExitCode load(ClusterLauncher clusters, Report report)
      throws ClusterException, InterruptedException {
    Endpoints running = options.running(report.console());
    if (running != null) {
      LoadRun.Ending ending =
          LoadRun.run(options.load(), running, options.timeout(), () -> Duration.ZERO);
      return new LoadReport(report, null).print(ending);
    }
    var load = options.load(); // Checked before anything is started.
    try (TemporaryCluster cluster = clusters.start()) {
      LoadRun.Ending ending =
          LoadRun.run(load, cluster.endpoints(), options.timeout(), cluster::cpuOfAll);
      return new LoadReport(report, clusters).print(ending);
    }
  }

  private ExitCode command(ClusterLauncher clusters, BenchReport report, Console console)
      throws ClusterException, InterruptedException {
    String launcher = System.getProperty("raftctl.launcher");
    if (launcher == null) {
      throw ClusterException.usage(
          "'raftctl bench command' needs the launcher script",
          "start it with raftctl, not with java -jar");
    }
    int runs = options.runs(20);
    Endpoints running = options.running(console);
    if (running != null) {
      return report.command(CommandTimes.measure(Path.of(launcher), running, runs));
    }
    try (TemporaryCluster cluster = clusters.start()) {
      return report.command(CommandTimes.measure(Path.of(launcher), cluster.endpoints(), runs));
    }
  }
}
