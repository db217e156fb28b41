package io.raftctl.cli.bench;

import io.raftctl.benchmark.ClusterLauncher;
import io.raftctl.benchmark.ClusterTimes;
import io.raftctl.benchmark.CommandTimes;
import io.raftctl.benchmark.Load;
import io.raftctl.benchmark.LoadResult;
import io.raftctl.benchmark.LoadRun;
import io.raftctl.benchmark.TemporaryCluster;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.command.TlsOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.ExitCode;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.cluster.ClusterRegistry;
import io.raftctl.cluster.JavaNodeProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `bench`: measures throughput, latencies, and the times of starts and failovers.
///
/// The options have no picocli defaults, so that an option of another benchmark can be refused.
public final class BenchCommand extends Subcommand {
  private static final List<String> PROFILES = List.of("fast", "small");

  /// The default for `load`.
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  private final OptionSpec endpoints =
      syntax.option(
          "-e,--endpoints", "HOST:PORT,...", "The cluster to measure (default: a temporary one).");
  private final OptionSpec nodes =
      syntax.integer("-n,--nodes", "N", "Number of nodes of the temporary cluster (default: 3).");
  private final OptionSpec data =
      syntax.option(
          "--data", "DIR", "Directory for the temporary cluster (default: the current directory).");
  private final OptionSpec jvm =
      syntax.option(
          "--jvm",
          "PROFILE",
          PROFILES,
          "Java settings of the temporary nodes: fast, or small as in local-cluster (default:"
              + " small for start and idle, else fast).");
  private final OptionSpec clients =
      syntax.integer("--clients", "N", "Number of concurrent requests (default: 256).");
  private final OptionSpec connections =
      syntax.integer("--connections", "N", "Number of connections of the clients (default: 1).");
  private final OptionSpec keys = syntax.integer("--keys", "N", "Number of keys (default: 10000).");
  private final OptionSpec keySize =
      syntax.integer("--key-size", "BYTES", "Size of a key (default: 16).");
  private final OptionSpec valueSize =
      syntax.integer("--value-size", "BYTES", "Size of a value (default: 256).");
  private final OptionSpec reads =
      syntax.integer("--reads", "PERCENT", "Share of reads (default: 0).");
  private final OptionSpec warmUp =
      syntax.duration(
          "--warmup",
          "Time before the measurement (default: %ds; idle %ds)."
              .formatted(WARM_UP.toSeconds(), ClusterTimes.SETTLE.toSeconds()));
  private final OptionSpec time =
      syntax.duration("--time", "Time of the measurement (default: 10s).");
  private final OptionSpec timeout =
      syntax.duration("--timeout", "Timeout of a request (default: 5s).");
  private final OptionSpec runs =
      syntax.integer("--runs", "N", "Repetitions (default: start 5, failover 10, command 20).");
  private final PositionalParamSpec what = syntax.choice("BENCHMARK", Bench.NAMES, "load");

  @Override
  protected String help() {
    return """
    Measure the throughput, latencies and other times of a cluster.

      load      throughput and latencies; each client waits for its answer
      start     from the start of a new cluster to its first accepted write
      failover  from killing the leader to the next accepted write
      idle      processor time of the nodes of an unused cluster
      command   durations of 'raftctl get' and 'raftctl status'

    The benchmarks 'load' and 'command' can use a running cluster (-e), and leave keys
    that begin with 'bench' in it. Otherwise, a temporary cluster is started.

    Exit codes of load: 1 if the first write was refused or no request succeeded, 3 if
    the first write was not applied, 4 if its outcome is unknown.

    Examples:
      raftctl bench --clients 64 --reads 90 --time 30s
      raftctl bench failover --runs 20
    """;
  }

  @Override
  public ExitCode run(Report report) throws ClusterException, InterruptedException {
    Bench bench = Bench.valueOf(Options.valueOr(what, "load").toUpperCase(Locale.ROOT));
    check(bench);
    ClusterLauncher clusters = launcher(bench, report.console());
    ClusterTimes times = new ClusterTimes(clusters);
    BenchReport to = new BenchReport(report, bench.word());
    return switch (bench) {
      case LOAD -> load(clusters, report);
      case START -> to.timings(times.start(runs(5)));
      case FAILOVER -> to.timings(times.failover(runs(10)));
      case IDLE -> to.idle(times.idle(warmUp(bench), time()));
      case COMMAND -> command(clusters, to, report.console());
    };
  }

  private ExitCode load(ClusterLauncher clusters, Report report)
      throws ClusterException, InterruptedException {
    Endpoints running = running(report.console());
    if (running != null) {
      LoadResult result = LoadRun.run(settings(), running, timeout(), () -> Duration.ZERO);
      return new LoadReport(report, null).print(result);
    }
    Load load = settings(); // Checked before anything is started.
    try (TemporaryCluster cluster = clusters.start()) {
      LoadResult result = LoadRun.run(load, cluster.endpoints(), timeout(), cluster::cpuOfAll);
      return new LoadReport(report, clusters).print(result);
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
    int runs = runs(20);
    Endpoints running = running(console);
    if (running != null) {
      return report.command(CommandTimes.measure(Path.of(launcher), running, runs));
    }
    try (TemporaryCluster cluster = clusters.start()) {
      return report.command(CommandTimes.measure(Path.of(launcher), cluster.endpoints(), runs));
    }
  }

  /// Refuses options that do not apply to the benchmark, or to the running cluster of `-e`.
  private void check(Bench bench) throws ClusterException {
    for (OptionSpec option : syntax.spec().options()) {
      if (option.getValue() != null && bench.refuses(option.longestName())) {
        throw ClusterException.usage(
            option.longestName() + " does not apply to bench " + bench.word(), "remove it");
      }
    }
    if (endpoints.getValue() != null) {
      for (OptionSpec option : List.of(nodes, data, jvm)) {
        if (option.getValue() != null) {
          throw ClusterException.usage(
              option.longestName() + " applies to a temporary cluster only",
              "remove either this option or -e");
        }
      }
    }
  }

  private Load settings() throws ClusterException {
    return Options.read(
        () ->
            new Load(
                Options.valueOr(clients, 256),
                Options.valueOr(connections, 1),
                Options.valueOr(keys, 10_000),
                Options.valueOr(keySize, 16),
                Options.valueOr(valueSize, 256),
                Options.valueOr(reads, 0),
                warmUp(Bench.LOAD),
                time()));
  }

  /// The running cluster of `-e`, or null for a temporary one.
  private @Nullable Endpoints running(Console console) throws ClusterException {
    String given = endpoints.getValue();
    if (given == null) {
      return null;
    }
    TlsOptions.useEnvironment(console);
    return Options.read(() -> Endpoints.parse(given, "-e"));
  }

  private ClusterLauncher launcher(Bench bench, Console console) throws ClusterException {
    String folder = Options.valueOr(data, ".");
    boolean isSmall = bench == Bench.START || bench == Bench.IDLE;
    JavaNodeProgram program =
        switch (Options.valueOr(jvm, isSmall ? "small" : "fast")) {
          case "small" -> JavaNodeProgram.small();
          case "fast" -> JavaNodeProgram.fast();
          case String other ->
              throw ClusterException.usage(
                  "unknown --jvm '" + other + "'", "choose " + String.join(" or ", PROFILES));
        };
    return new ClusterLauncher(
        "bench",
        Options.valueOr(nodes, 3),
        console.directory().resolve(folder),
        program,
        ClusterRegistry.ofUser(console.env()),
        false);
  }

  private Duration warmUp(Bench bench) {
    return Options.valueOr(warmUp, bench == Bench.IDLE ? ClusterTimes.SETTLE : WARM_UP);
  }

  private Duration time() {
    return Options.valueOr(time, Duration.ofSeconds(10));
  }

  private Duration timeout() {
    return Options.valueOr(timeout, Duration.ofSeconds(5));
  }

  private int runs(int standard) throws ClusterException {
    int count = Options.valueOr(runs, standard);
    if (count < 1 || count > 10_000) {
      throw ClusterException.usage("--runs must be from 1 to 10000, not " + count, "");
    }
    return count;
  }
}
