package io.raftctl.cli.simulate;

import io.raftctl.api.ExitCode;
import io.raftctl.api.file.FileErrors;
import io.raftctl.cli.command.Durations;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.page.PageFile;
import io.raftctl.cli.scenario.StoryOptions;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.Named;
import io.raftctl.lab.simulation.Simulation;
import io.raftctl.lab.simulation.SimulationFailure;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.Rule;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;

/// `simulate`: tests real nodes on simulated disks, networks and clocks, one seed after another.
public final class SimulateCommand extends Subcommand {
  /// Runs one seed, or throws a [SimulationFailure].
  interface SeedRunner {
    Simulation.Report run(long seed, RunOptions choice, RunObservers observers);
  }

  /// Shrinks a run that failed.
  interface Shrinking {
    Simulation.Shrunk shrink(
        SimulationFailure failure, Consumer<Script> progress, BooleanSupplier stopped);
  }

  private static final long SEEDS = 100;
  private static final long SEEDS_MAX = 1_000_000_000;
  private static final String TIME_MAX = "24h";

  private final OptionSpec seed =
      number(
          "--seed",
          "S",
          Long.MIN_VALUE,
          Long.MAX_VALUE,
          "Run only this seed; with --time, the first one.");
  private final OptionSpec seeds =
      number("--seeds", "N", 1, SEEDS_MAX, "Run seeds 1 to N (default: " + SEEDS + ").");
  private final OptionSpec time =
      syntax.duration(
          "--time",
          "Run seeds for this time, at most " + TIME_MAX + ".",
          text -> Durations.parse(text, TIME_MAX));
  private final OptionSpec nodes =
      number("--nodes", "N", 1, RunOptions.NODES_MAX, "Number of nodes, 1 to 7 (default: random).");
  private final OptionSpec nemesis =
      syntax.parsed(
          "--nemesis",
          "NAME,...",
          Named.words(NamedFault.values()),
          "Faults to inject into every run (default: random).",
          text -> new RunOptions(0, RunOptions.faults(text)));
  private final OptionSpec shrink =
      syntax.flag("--shrink", "Reduce a failed run to a short scenario.");
  private final OptionSpec without =
      StoryOptions.without(syntax, "Take a rule of Raft away, and find a short story of its harm.");
  private final OptionSpec trace =
      syntax.file("--trace", "FILE", "Write all events of a single seed.");
  private final OptionSpec history =
      syntax.file("--history", "FILE", "Write the clients' operations, for 'raftctl check'.");
  private final OptionSpec page = PageFile.option(syntax);
  private final SeedRunner runner;
  private final Shrinking shrinking;

  public SimulateCommand() {
    this(Simulation::run, Simulation::shrink);
  }

  SimulateCommand(SeedRunner runner, Shrinking shrinking) {
    this.runner = runner;
    this.shrinking = shrinking;
  }

  private OptionSpec number(String name, String label, long min, long max, String description) {
    String range = min == Long.MIN_VALUE ? "" : " from " + min + " to " + max;
    String refusal = name + " must be a whole number" + range + ", not '%s'";
    return syntax.parsed(
        name,
        label,
        description,
        text -> Options.wholeNumber(text, min, max, refusal.formatted(text)));
  }

  @Override
  protected String help() {
    return """
    Run deterministic simulation tests of the node's code.

    Each seed determines a cluster and its faults. If a seed reveals an error, such as a
    lost write, the run stops with exit code 1, and prints the command that repeats it.
    Faults for --nemesis:
      kill              crashes, often many in a short time
      pause             nodes that are frozen for a while
      partition         blocked links in many patterns
      flapping-leader   the leader is cut off again and again
      restart           rolling restarts
      clock             clocks that jump ahead
      membership        members that join, leave and change roles
      slow-disk         disks that are slow or hang
      full-disk         disks that are full for a while
      bit-rot           data that is corrupt after a power failure
      disk              the three faults above
      lost-disk         empty and rolled-back disks, and nodes of other clusters
      all               all of these, and more
      none              no fault

    Examples:
      raftctl simulate --time 10m --nodes 5 --nemesis partition,kill
      raftctl simulate --seed 11 --trace trace.txt --history history.jsonl
      raftctl simulate --seed 11 --nodes 5 --report seed-11.html
      raftctl simulate --without own-term-commit
    """;
  }

  @Override
  public ExitCode run(Report report) throws IOException, InterruptedException {
    Long one = seed.getValue();
    Long many = seeds.getValue();
    Duration limit = time.getValue();
    if (one != null && many != null) {
      return report.misused("--seed and --seeds exclude each other", "use one of them");
    }
    if (many != null && limit != null) {
      return report.misused("--seeds and --time exclude each other", "use one of them");
    }
    Path directory = report.console().directory();
    Options.requireDifferentFiles(directory, trace, history);
    Options.requireDifferentFiles(directory, trace, page);
    Options.requireDifferentFiles(directory, history, page);
    boolean alone = one != null && limit == null;
    long count = Options.valueOr(seeds, without.getValue() == null ? SEEDS : RuleStory.SEEDS);
    Seeds wanted = new Seeds(one == null ? 1 : one, alone ? 1 : count, limit);
    if (without.getValue() instanceof Rule rule) {
      if (nemesis.getValue() != null || history.getValue() != null) {
        return report.misused("--without takes neither --nemesis nor --history", "leave them out");
      }
      StoryOptions story = new StoryOptions(file(report, trace), PageFile.of(directory, page));

      return RuleStory.find(report, rule, choice().nodes(), wanted, story);
    }
    for (OptionSpec single : List.of(trace, page)) {
      if (single.getValue() != null && !alone) {
        return report.misused(single.longestName() + " needs a single seed", "use --seed alone");
      }
    }
    PageFile recorded = PageFile.of(directory, page);
    try (var traced = RunFiles.Lines.open(file(report, trace));
        var operations = RunFiles.Lines.open(file(report, history))) {
      return run(report, wanted, new RunFiles(traced, operations, recorded, alone));
    }
  }

  private static @Nullable Path file(Report report, OptionSpec option) {
    String name = option.getValue();
    return name == null ? null : report.console().directory().resolve(name);
  }

  private RunOptions choice() {
    RunOptions faults = nemesis.getValue();
    return new RunOptions(
        Math.toIntExact(Options.valueOr(nodes, 0L)), faults == null ? null : faults.faults());
  }

  /// An interrupt ends the run after the current seed. A failure is reported nevertheless.
  private ExitCode run(Report report, Seeds wanted, RunFiles records)
      throws IOException, InterruptedException {
    Coverage coverage = new Coverage();
    SimulateReport to = new SimulateReport(report, wanted, coverage);
    Totals totals = Totals.NONE;
    SimulationFailure failure = null;
    Simulation.Shrunk shrunk = null;
    IOException unwritten = null;
    try (ProgressLine progress = new ProgressLine(report.console(), wanted, coverage)) {
      while (failure == null && unwritten == null && wanted.goOn(totals.seeds(), to.elapsed())) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        long next = wanted.first() + totals.seeds();
        long startMicros = totals.simulatedMicros();
        RunObservers observers = records.observers(coverage);
        try {
          totals = totals.with(runner.run(next, choice(), observers));
        } catch (SimulationFailure broken) {
          totals = totals.with(broken.report());
          failure = broken;
        }
        try {
          records.ended(next, observers, startMicros, totals.simulatedMicros(), failure);
        } catch (IOException e) {
          unwritten = e; // Reported after a failure of the seed.
        }
        progress.show(totals, to.elapsed());
      }
      if (failure != null && Options.isSet(shrink)) {
        shrunk = shrinking.shrink(failure, progress::show, Thread.currentThread()::isInterrupted);
      }
    }
    if (failure == null && unwritten != null) {
      throw unwritten;
    }
    ExitCode code = failure == null ? to.passed(totals) : to.failed(totals, failure, shrunk);
    if (unwritten != null) {
      report.fail(FileErrors.problem(unwritten));
    }
    return code;
  }
}
