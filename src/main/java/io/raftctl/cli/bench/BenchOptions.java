package io.raftctl.cli.bench;

import io.raftctl.benchmark.ClusterLauncher;
import io.raftctl.benchmark.IdleCost;
import io.raftctl.benchmark.Load;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.TlsOptions;
import io.raftctl.cli.terminal.Console;
import io.raftctl.client.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.cluster.ClusterRegistry;
import io.raftctl.cluster.JavaNodeProgram;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The options of all benchmarks. They have no picocli defaults, so that an option of another
/// benchmark can be refused.
final class BenchOptions {
  private static final List<String> PROFILES = List.of("fast", "small");

  /// The default for `load`.
  private static final Duration WARM_UP = Duration.ofSeconds(5);

  private final OptionSpec endpoints =
      text("-e,--endpoints", "HOST:PORT,...", "The cluster to measure (default: a temporary one).");
  private final OptionSpec nodes =
      number("-n,--nodes", "N", "Number of nodes of the temporary cluster (default: 3).");
  private final OptionSpec data =
      text(
          "--data", "DIR", "Directory for the temporary cluster (default: the current directory).");
  private final OptionSpec jvm =
      OptionSpec.builder("--jvm")
          .type(String.class)
          .paramLabel("PROFILE")
          .completionCandidates(PROFILES)
          .description(
              "Java settings of the temporary nodes: fast, or small as in local-cluster (default:"
                  + " small for start and idle, else fast).")
          .build();
  private final OptionSpec clients =
      number("--clients", "N", "Number of concurrent requests (default: 256).");
  private final OptionSpec connections =
      number("--connections", "N", "Number of connections of the clients (default: 1).");
  private final OptionSpec keys = number("--keys", "N", "Number of keys (default: 10000).");
  private final OptionSpec keySize = number("--key-size", "BYTES", "Size of a key (default: 16).");
  private final OptionSpec valueSize =
      number("--value-size", "BYTES", "Size of a value (default: 256).");
  private final OptionSpec reads = number("--reads", "PERCENT", "Share of reads (default: 0).");
  private final OptionSpec warmUp =
      Options.duration(
          "--warmup",
          "Time before the measurement (default: %ds; idle %ds)."
              .formatted(WARM_UP.toSeconds(), IdleCost.SETTLE.toSeconds()));
  private final OptionSpec time =
      Options.duration("--time", "Time of the measurement (default: 10s).");
  private final OptionSpec timeout =
      Options.duration("--timeout", "Timeout of a request (default: 5s).");
  private final OptionSpec runs =
      number("--runs", "N", "Repetitions (default: start 5, failover 10, command 20).");

  private final List<OptionSpec> all =
      List.of(
          endpoints,
          nodes,
          data,
          jvm,
          clients,
          connections,
          keys,
          keySize,
          valueSize,
          reads,
          warmUp,
          time,
          timeout,
          runs);

  CommandSpec addTo(CommandSpec spec) {
    all.forEach(spec::addOption);
    return spec;
  }

  /// Refuses options that do not apply to the benchmark, or to the running cluster of `-e`.
  void check(Bench bench) throws ClusterException {
    for (OptionSpec option : all) {
      if (option.getValue() != null && !bench.takes(option.longestName())) {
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

  Load load() throws ClusterException {
    return Options.read(
        () ->
            new Load(
                value(clients, 256),
                value(connections, 1),
                value(keys, 10_000),
                value(keySize, 16),
                value(valueSize, 256),
                value(reads, 0),
                warmUp(Bench.LOAD),
                time()));
  }

  /// The running cluster of `-e`, or null for a temporary one.
  @Nullable Endpoints running(Console console) throws ClusterException {
    String given = endpoints.getValue();
    if (given == null) {
      return null;
    }
    TlsOptions.useEnvironment(console);
    return Options.read(() -> Endpoints.parse(given, "-e"));
  }

  ClusterLauncher launcher(Bench bench, Console console) throws ClusterException {
    String folder = value(data, ".");
    boolean isSmall = bench == Bench.START || bench == Bench.IDLE;
    JavaNodeProgram program =
        switch (value(jvm, isSmall ? "small" : "fast")) {
          case "small" -> JavaNodeProgram.small();
          case "fast" -> JavaNodeProgram.fast();
          case String other ->
              throw ClusterException.usage(
                  "unknown --jvm '" + other + "'", "choose " + String.join(" or ", PROFILES));
        };
    return new ClusterLauncher(
        "bench",
        value(nodes, 3),
        console.directory().resolve(folder),
        program,
        ClusterRegistry.ofUser(console.env()),
        false);
  }

  Duration warmUp(Bench bench) {
    return value(warmUp, bench == Bench.IDLE ? IdleCost.SETTLE : WARM_UP);
  }

  Duration time() {
    return value(time, Duration.ofSeconds(10));
  }

  Duration timeout() {
    return value(timeout, Duration.ofSeconds(5));
  }

  int runs(int standard) throws ClusterException {
    int count = value(runs, standard);
    if (count < 1 || count > 10_000) {
      throw ClusterException.usage("--runs must be from 1 to 10000, not " + count, "");
    }
    return count;
  }

  private static <T> T value(OptionSpec option, T standard) {
    T value = option.getValue();
    return value == null ? standard : value;
  }

  private static OptionSpec text(String names, String label, String description) {
    return option(names, label, description).type(String.class).build();
  }

  private static OptionSpec number(String names, String label, String description) {
    return option(names, label, description).type(Integer.class).build();
  }

  private static OptionSpec.Builder option(String names, String label, String description) {
    return OptionSpec.builder(names.split(",")).paramLabel(label).description(description);
  }
}
