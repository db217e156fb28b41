package io.raftctl.cli.torture;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ExitCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.command.TlsOptions;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.client.Endpoints;
import io.raftctl.lab.Named;
import io.raftctl.lab.benchmark.ClusterLauncher;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.lab.torture.ExistingCluster;
import io.raftctl.lab.torture.NewCluster;
import io.raftctl.lab.torture.RemoteTarget;
import io.raftctl.lab.torture.Target;
import io.raftctl.lab.torture.Torture;
import io.raftctl.lab.torture.TorturePlan;
import io.raftctl.lab.torture.TortureResult;
import io.raftctl.lab.torture.chart.ResponseTimeline;
import io.raftctl.lab.torture.nemesis.Fault;
import io.raftctl.lab.torture.nemesis.Repeater;
import io.raftctl.lab.torture.nemesis.RequestNemesis;
import io.raftctl.lab.torture.workload.Recorder;
import io.raftctl.lab.torture.workload.Workload;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `torture`: tests a cluster of real processes with faults under load.
public final class TortureCommand extends Subcommand {
  private static final int ROUNDS = 50;
  private static final String TIME_MAX = "24h";

  /// Small enough that nodes take snapshots during a short run.
  private static final String SNAPSHOT_BYTES = "256KiB";

  private final OptionSpec rounds =
      syntax.integer(
          "--rounds",
          "N",
          "Number of rounds (default: " + ROUNDS + ", or as many as --time allows).");
  private final OptionSpec time =
      syntax.duration(
          "--time",
          "Start no round after this time, at most " + TIME_MAX + ".",
          text -> Durations.parse(text, TIME_MAX));
  private final OptionSpec nodes =
      syntax.integer("-n,--nodes", "N", "Number of nodes of the temporary cluster (default: 5).");
  private final OptionSpec tls = syntax.flag("--tls", "Use TLS in the temporary cluster.");
  private final OptionSpec cluster =
      syntax.option("--cluster", "NAME", "Test this detached local cluster, not a temporary one.");
  private final OptionSpec endpoints =
      syntax.repeated(
          "-e,--endpoints", "HOST:PORT,...", "Test a remote cluster; one address is enough.");
  private final OptionSpec operators =
      syntax.repeated(
          "--operators",
          "HOST:PORT,...",
          "With -e: the voters' --http addresses, for disk and clock faults.");
  private final OptionSpec workload =
      syntax.option(
          "--workload",
          "WORKLOAD",
          Named.words(Workload.values()),
          "Checked operations: " + Named.choices(Workload.values()) + " (default: register).");
  private final OptionSpec nemesis =
      syntax.option(
          "--nemesis",
          "FAULT,...",
          Named.words(Fault.values()),
          "Faults to inject (default: all that are possible).");
  private final OptionSpec rate =
      syntax.integer("--rate", "R", "Commands per second (default: 500).");
  private final OptionSpec seed =
      syntax.longInteger("--seed", "S", "Random seed of the faults (default: a new one).");
  private final OptionSpec history =
      syntax.file("--history", "FILE", "Write the checked operations, for 'raftctl check'.");
  private final OptionSpec page =
      syntax.report("Write an HTML report with nodes, faults and latencies.");
  private final OptionSpec data =
      syntax.option(
          "--data", "DIR", "Directory for the temporary cluster (default: the current directory).");

  @Override
  protected String help() {
    return """
    Inject faults under load, and check that no data is lost.

    Faults for --nemesis:
      kill, pause  kill processes, or freeze them for a while
      partition    block links in one or both directions
      restart      a rolling restart of all nodes
      clock        clocks that jump or drift
      membership   replace nodes (default only for a temporary cluster)
      slow-disk, full-disk, bit-rot   one kind of disk fault
      disk         any of these three, or a failed fsync; with -e, slow or full

    All faults are healed at the end and on Ctrl-C. docs/test/torture.md has the details.
    Exit codes: 1 a check failed, and the data is kept; 3 the cluster was unhealthy
    before the run, or faults may remain.

    Examples:
      raftctl torture --rounds 10 --nemesis kill,pause --seed 7
      raftctl torture -e 10.0.0.1:8080 --time 5m --report torture.html
    """;
  }

  @Override
  public ExitCode run(Report report) throws InterruptedException {
    requireOneCluster();
    TorturePlan plan = Options.read(this::plan);
    Console console = report.console();
    Options.requireDifferentFiles(console.directory(), history, page);
    try (HistoryFile histories = histories(console)) {
      if (page.getValue() != null) { // Fail before the run, not after it.
        PageFile.requireWritable(console.directory().resolve(page.<String>getValue()));
      }
      return torture(plan, report, histories);
    } catch (UncheckedIOException e) {
      return report.failed("cannot write the history: " + e.getMessage(), "choose another file");
    } catch (IOException e) {
      return report.failed("cannot write " + FileErrors.describe(e), "choose another file");
    }
  }

  /// A failed check decides the exit code, even if healing fails after it.
  private ExitCode torture(TorturePlan plan, Report report, @Nullable HistoryFile histories)
      throws IOException, InterruptedException {
    ExitCode verdict = ExitCode.DONE;
    try (Target target = target(plan, report);
        RunRecording recording = page.getValue() == null ? null : new RunRecording(target)) {
      Recorder recorder =
          recording == null ? new Recorder(new ResponseTimeline()) : recording.recorder();
      var to = new TortureReport(report, plan, words(), histories, recording, new ArrayList<>());
      TortureResult result = new Torture(plan, target, recorder, to).run();
      long end = recorder.now();
      verdict = to.print(result);
      if (recording != null) {
        String html = recording.html(plan, to.rounds(), result, end);
        verdict = report.finish(verdict, () -> write(html, report));
      }
    } catch (ClusterException e) {
      ExitCode failure = report.actionFailed(e);
      return verdict == ExitCode.DONE ? failure : verdict;
    }
    return verdict;
  }

  private void write(String html, Report report) {
    String file = page.getValue();
    try {
      PageFile.write(report.console().directory().resolve(file), html);
    } catch (IOException e) {
      String hint = "free space on the disk or choose another file, and repeat the run";
      throw FileErrors.failed("cannot write " + file, e, hint);
    }
  }

  private @Nullable HistoryFile histories(Console console) throws IOException {
    String file = history.getValue();
    return file == null ? null : new HistoryFile(console.directory().resolve(file));
  }

  private TorturePlan plan() {
    Duration limit = time.getValue();

    return new TorturePlan(
        rounds.getValue() == null && limit != null
            ? OptionalInt.empty()
            : OptionalInt.of(Options.valueOr(rounds, ROUNDS)),
        limit,
        faults(),
        Workload.of(Options.valueOr(workload, "register")),
        Options.valueOr(seed, ThreadLocalRandom.current().nextLong(1, 1L << 31)),
        Options.valueOr(rate, 500));
  }

  private void requireOneCluster() {
    boolean remote = endpoints.getValue() != null;
    if (remote && cluster.getValue() != null) {
      throw ClusterException.usage("--cluster and -e exclude each other", "use one of them");
    }
    if ((nodes.getValue() != null || Options.isSet(tls))
        && (remote || cluster.getValue() != null)) {
      throw ClusterException.usage(
          (nodes.getValue() != null ? nodes : tls).longestName()
              + " applies to a temporary cluster only",
          "remove either this option or " + (remote ? "-e" : "--cluster"));
    }
    if (remote && Workload.WATCH.word().equals(workload.getValue())) {
      throw ClusterException.usage(
          "--workload watch compacts the history of all keys, so it needs a local cluster",
          "remove either this option or -e");
    }
    if (operators.getValue() != null && !remote) {
      throw ClusterException.usage("--operators needs -e", "add -e HOST:PORT");
    }
  }

  /// The options that determine the faults, as on the command line.
  private String words() {
    StringBuilder words = new StringBuilder(written(endpoints) + written(operators));
    words.append(Options.isSet(tls) ? " --tls" : "");
    for (OptionSpec option : List.of(cluster, nodes, nemesis, workload, rate)) {
      Object value = option.getValue();
      if (value != null) {
        words.append(" " + option.longestName() + " " + value);
      }
    }
    return words.toString();
  }

  private Target target(TorturePlan plan, Report report) throws InterruptedException {
    Console console = report.console();
    Path parent = console.directory().resolve(Options.valueOr(data, "."));
    String run = Long.toString(System.currentTimeMillis(), 36);
    Endpoints remote = endpoints(endpoints);
    if (remote != null) {
      Endpoints secured = TlsOptions.withEnvironment(console, remote);
      var location = new RemoteTarget.Location(secured, endpoints(operators), parent);
      return RemoteTarget.connect(location, plan.faults(), run, report::actionFailed);
    }
    ClusterRegistry registry = ClusterRegistry.ofUser(console.env());
    String name = cluster.getValue();
    if (name != null) {
      return detached(name, run, registry);
    }
    int count = Options.valueOr(nodes, 5);
    ClusterLauncher launcher =
        new ClusterLauncher("torture", count, parent, program(), registry, Options.isSet(tls));
    return new NewCluster(launcher.start().cluster());
  }

  private static String written(OptionSpec option) {
    Endpoints given = endpoints(option);
    return given == null ? "" : " " + option.shortestName() + " " + given;
  }

  private static @Nullable Endpoints endpoints(OptionSpec option) {
    List<String> given = option.getValue();
    return given == null ? null : Options.read(() -> Endpoints.parse(given, option.shortestName()));
  }

  private static Target detached(String name, String run, ClusterRegistry registry) {
    List<ClusterDescription> found = registry.find(name);
    if (found.size() != 1 || found.getFirst().state() != ClusterDescription.State.DETACHED) {
      throw ClusterException.usage(
          "there is no detached cluster " + name,
          "start one with 'raftctl local-cluster --detach --name " + name + "'");
    }
    LocalCluster cluster = LocalCluster.attach(found.getFirst(), registry, JavaNodeProgram.small());
    return new ExistingCluster(cluster, run, Repeater.USUAL);
  }

  /// The faults to inject. The default for an existing cluster does not replace its members. For a
  /// remote cluster, only faults that its nodes can inject themselves are allowed.
  private List<Fault> faults() {
    String words = nemesis.getValue();
    if (endpoints.getValue() != null) {
      return RequestNemesis.choose(words, operators.getValue() != null);
    }
    if (words != null) {
      return Fault.parse(words);
    }
    return Stream.of(Fault.values())
        .filter(Fault::isDefault)
        .filter(fault -> cluster.getValue() == null || fault != Fault.MEMBERSHIP)
        .toList();
  }

  private static NodeProgram program() {
    JavaNodeProgram small = JavaNodeProgram.small();
    return (node, cluster, peerOptions, readyFile, endsWithParent) -> {
      List<String> words =
          new ArrayList<>(small.command(node, cluster, peerOptions, readyFile, endsWithParent));
      words.addAll(List.of("--snapshot-bytes", SNAPSHOT_BYTES));
      return words;
    };
  }
}
