package io.raftctl.cli.bench;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.command.TlsOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.benchmark.ClusterLauncher;
import io.raftctl.lab.benchmark.ClusterTimes;
import io.raftctl.lab.benchmark.CommandTimes;
import io.raftctl.lab.benchmark.Comparison;
import io.raftctl.lab.benchmark.Load;
import io.raftctl.lab.benchmark.LoadRun;
import io.raftctl.lab.benchmark.SizeRun;
import io.raftctl.lab.benchmark.TemporaryCluster;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/// `bench`: measures throughput, latencies, and the times of starts and failovers.
///
/// The options have no picocli defaults, so that an option of another benchmark can be refused.
public final class BenchCommand extends Subcommand {
  private static final List<String> PROFILES = List.of("fast", "small");

  private static final List<String> PROTOCOLS = List.of("raftctl", "etcd");

  /// The default for `load`.
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  private final OptionSpec endpoints =
      syntax.option(
          "-e,--endpoints", "HOST:PORT,...", "The cluster to measure (default: a temporary one).");
  private final OptionSpec nodes =
      syntax.integer(
          "-n,--nodes", "N", "Number of nodes of the temporary cluster (default: 3; size 1).");
  private final OptionSpec data =
      syntax.option("--data", "DIR", "Directory for the temporary cluster (default: here).");
  private final OptionSpec jvm =
      syntax.option(
          "--jvm",
          "PROFILE",
          PROFILES,
          "Java options: fast, or small (default for start and idle).");
  private final OptionSpec clients =
      syntax.integer("--clients", "N", "Number of concurrent requests (default: 256).");
  private final OptionSpec connections =
      syntax.integer("--connections", "N", "Number of connections of the clients (default: 1).");
  private final OptionSpec keys =
      syntax.integer("--keys", "N", "Number of keys (default: 10000; size 200000).");
  private final OptionSpec keySize =
      syntax.integer("--key-size", "BYTES", "Size of a key (default: 16).");
  private final OptionSpec valueSize =
      syntax.integer("--value-size", "BYTES", "Size of a value (default: 256; size 5120).");
  private final OptionSpec reads =
      syntax.integer("--reads", "PERCENT", "Share of reads (default: 0).");
  private final OptionSpec protocol =
      syntax.option(
          "--protocol", "NAME", PROTOCOLS, "raftctl, or etcd for any etcd too (default: raftctl).");
  private final OptionSpec range =
      syntax.integer("--range", "N", "Keys of each read, with --protocol etcd (default: 1).");
  private final OptionSpec watchers =
      syntax.integer("--watchers", "N", "Watches of all keys, with --protocol etcd (default: 0).");
  private final OptionSpec against =
      syntax.option(
          "--against", "HOST:PORT,...", "Alternate with this cluster, and print the ratio.");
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
      syntax.integer("--runs", "N", "Repetitions (default: 5; failover 10, command 20).");
  private final PositionalParamSpec what = syntax.choice("BENCHMARK", Bench.NAMES, "load");

  @Override
  protected String help() {
    return """
    Measure a cluster's throughput, latency and failover time.

      load      throughput and latencies; each client waits for its answer
      start     from the start of a new cluster to its first accepted write
      failover  from killing the leader to the next accepted write
      size      memory of a node with 1 GB of values, and the time of its restart
      idle      CPU time of the nodes while the cluster is idle
      command   durations of 'raftctl get' and 'raftctl status'

    Keys that begin with 'bench' stay in the clusters of -e and --against.
    Exit codes of load: 1 if the first write was refused or no request succeeded, 3 if
    the first write was not applied, 4 if its outcome is unknown.
    Examples:
      raftctl bench --clients 64 --reads 90 --time 30s
      raftctl bench failover --runs 20
    """;
  }

  @Override
  public ExitCode run(Report report) throws InterruptedException {
    Bench bench = Bench.valueOf(Options.valueOr(what, "load").toUpperCase(Locale.ROOT));
    check(bench);
    ClusterLauncher clusters = launcher(bench, report.console());
    ClusterTimes times = new ClusterTimes(clusters);
    BenchReport to = new BenchReport(report, bench.word());
    Supplier<ExitCode> printing;
    try (BenchProgress _ = new BenchProgress(report.console(), expected(bench))) {
      printing =
          switch (bench) {
            case LOAD -> load(clusters, report);
            case START -> later(to::timings, times.start(runs(5)));
            case FAILOVER -> later(to::timings, times.failover(runs(10)));
            case SIZE ->
                later(
                    to::size,
                    new SizeRun(Options.read(() -> settings(bench))).run(clusters, runs(5)));
            case IDLE -> later(to::idle, times.idle(warmUp(bench), time()));
            case COMMAND -> later(to::command, command(clusters, report.console()));
          };
    }
    return printing.get();
  }

  /// A result is printed only after the line of the progress is erased.
  private static <T> Supplier<ExitCode> later(Function<T, ExitCode> print, T result) {
    return () -> print.apply(result);
  }

  private @Nullable Duration expected(Bench bench) {
    Duration once = warmUp(bench).plus(time());
    return switch (bench) {
      case LOAD -> against.getValue() == null ? once : once.multipliedBy(2L * runs(5));
      case IDLE -> once;
      case START, FAILOVER, SIZE, COMMAND -> null;
    };
  }

  private Supplier<ExitCode> load(ClusterLauncher clusters, Report report)
      throws InterruptedException {
    Load load = Options.read(() -> settings(Bench.LOAD)); // Checked before anything is started.
    Endpoints running = running(endpoints, report.console());
    Endpoints other = running(against, report.console());
    try (TemporaryCluster own = running == null ? clusters.start() : null) {
      Endpoints measured = own == null ? Objects.requireNonNull(running) : own.endpoints();
      LoadReport to = new LoadReport(report, own == null ? null : clusters);
      if (other == null) {
        return later(to::print, new LoadRun(load, own).run(measured, timeout()));
      }
      Comparison pairs =
          Comparison.of(
              runs(5),
              () -> new LoadRun(load, own).run(measured, timeout()),
              () -> new LoadRun(load, null).run(other, timeout()));
      return later(new ComparisonReport(report, to)::print, pairs);
    }
  }

  private CommandTimes command(ClusterLauncher clusters, Console console)
      throws InterruptedException {
    String launcher = System.getProperty("raftctl.launcher");
    if (launcher == null) {
      throw ClusterException.usage(
          "'raftctl bench command' needs the launcher script",
          "start it with raftctl, not with java -jar");
    }
    int runs = runs(20);
    Endpoints running = running(endpoints, console);
    if (running != null) {
      return CommandTimes.measure(Path.of(launcher), running, runs);
    }
    try (TemporaryCluster cluster = clusters.start()) {
      return CommandTimes.measure(Path.of(launcher), cluster.endpoints(), runs);
    }
  }

  /// Refuses options that do not apply to the benchmark, or to the running cluster of `-e`.
  private void check(Bench bench) {
    for (OptionSpec option : syntax.spec().options()) {
      if (option.getValue() != null && bench.refuses(option.longestName())) {
        throw ClusterException.usage(
            option.longestName() + " does not apply to bench " + bench.word(), "remove it");
      }
    }
    if (bench == Bench.LOAD && runs.getValue() != null && against.getValue() == null) {
      throw ClusterException.usage("--runs applies to a load only with --against", "remove it");
    }
    for (OptionSpec option : List.of(nodes, data, jvm)) {
      if (option.getValue() != null && endpoints.getValue() != null) {
        throw ClusterException.usage(
            option.longestName() + " applies to a temporary cluster only",
            "remove either this option or -e");
      }
    }
  }

  private Load settings(Bench bench) {
    String spoken = Options.valueOr(protocol, "raftctl");
    if (!PROTOCOLS.contains(spoken)) {
      throw ClusterException.usage("unknown --protocol '" + spoken + "'", "choose raftctl or etcd");
    }
    return new Load(
        spoken.equals("etcd"),
        Options.valueOr(clients, 256),
        Options.valueOr(connections, 1),
        Options.valueOr(keys, bench == Bench.SIZE ? 200_000 : 10_000),
        Options.valueOr(keySize, 16),
        Options.valueOr(valueSize, bench == Bench.SIZE ? 5120 : 256),
        Options.valueOr(reads, 0),
        Options.valueOr(range, 1),
        Options.valueOr(watchers, 0),
        warmUp(Bench.LOAD),
        time());
  }

  /// The running cluster that an option names, or null.
  private static @Nullable Endpoints running(OptionSpec option, Console console) {
    String given = option.getValue();
    if (given == null) {
      return null;
    }
    Endpoints cluster = Options.read(() -> Endpoints.parse(given, option.shortestName()));
    return TlsOptions.withEnvironment(console, cluster);
  }

  private ClusterLauncher launcher(Bench bench, Console console) {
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
        Options.valueOr(nodes, bench == Bench.SIZE ? 1 : 3),
        console.directory().resolve(folder),
        program,
        ClusterRegistry.ofUser(console.env()),
        console.certificates() != null); // As the cluster of the prompt.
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

  private int runs(int standard) {
    int count = Options.valueOr(runs, standard);
    if (count < 1 || count > 10_000) {
      throw ClusterException.usage("--runs must be from 1 to 10000, not " + count, "");
    }
    return count;
  }
}
