package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.LoadConfig;
import io.raftctl.lab.simulation.config.RandomWorlds;
import io.raftctl.lab.simulation.coverage.Coverage;
import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.invariants.DurableModel;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.script.Shrinker;
import io.raftctl.lab.simulation.time.RandomSources;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.lab.simulation.world.World;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The run of one seed: a cluster of production nodes with simulated disks, network and clocks.
/// Faults occur for a while; after the last one the cluster must recover.
///
/// Everything runs on the calling thread. The same seed and the same code give the same run, with
/// the same hash of the trace.
public final class Simulation {
  /// The result of a run.
  ///
  /// @param traceHash a hash of the run, which is the same for the same seed and the same code
  /// @param steps the number of events
  /// @param simulatedMicros the simulated duration
  /// @param acknowledged the number of acknowledged writes
  /// @param reads the number of answered reads
  public record Report(
      long seed, long traceHash, long steps, long simulatedMicros, long acknowledged, long reads) {}

  /// Limits the number of runs, so that the search ends after some minutes.
  private static final int SHRINK_RUNS_MAX = 2_000;

  private Simulation() {}

  /// Runs a seed to its end.
  ///
  /// @throws SimulationFailure if the run violates an invariant
  public static Report run(long seed, RunOptions options, RunObservers observers) {
    return run(seed, options, observers, InjectedBug.NONE);
  }

  /// A failed run, and a shorter one that still fails.
  ///
  /// @param runs the number of runs needed to find the shorter one
  public record Shrunk(Script whole, Script script, int runs) {}

  /// Makes a failed run shorter, as long as it still breaks the same invariant.
  ///
  /// @param progress gets each smaller script
  /// @param stopped whether to return the smallest script so far
  public static Shrunk shrink(
      SimulationFailure failure, Consumer<Script> progress, BooleanSupplier stopped) {
    return shrink(failure, progress, stopped, InjectedBug.NONE);
  }

  static Shrunk shrink(
      SimulationFailure failure,
      Consumer<Script> progress,
      BooleanSupplier stopped,
      InjectedBug injectedBug) {
    Shrinker shrinker =
        new Shrinker(
            script -> broken(script, failure, injectedBug), progress, stopped, SHRINK_RUNS_MAX);
    return new Shrunk(failure.script(), shrinker.shrink(failure.script()), shrinker.runs());
  }

  /// The script up to its failure if it breaks the same invariant; otherwise null.
  private static @Nullable Script broken(
      Script script, SimulationFailure original, InjectedBug injectedBug) {
    try {
      run(script, injectedBug);
      return null;
    } catch (SimulationFailure broken) {
      return broken.invariant().equals(original.invariant()) ? broken.script() : null;
    }
  }

  static Report run(
      long seed, RunOptions options, RunObservers observers, InjectedBug injectedBug) {
    return play(seed, options, observers, injectedBug).report();
  }

  /// Runs a seed, and returns its world at the end.
  static ScriptedWorld play(
      long seed, RunOptions options, RunObservers observers, InjectedBug injectedBug) {
    RandomWorlds worlds = RandomWorlds.of(seed, options);
    ScriptedWorld world = new ScriptedWorld(seed, worlds.world(), observers, injectedBug);
    run(world, options, () -> draw(world, worlds.pace()));
    return world;
  }

  /// Repeats a recorded run, or a shrunk one.
  ///
  /// @throws SimulationFailure if the run violates an invariant
  static Report run(Script script, InjectedBug injectedBug) {
    ScriptedWorld world =
        new ScriptedWorld(script.seed(), script.world(), RunObservers.none(), injectedBug);
    run(world, RunOptions.NONE, () -> follow(world, script));
    return world.report();
  }

  /// Starts the nodes, and runs the action.
  static void run(ScriptedWorld world, RunOptions options, Runnable action) {
    try {
      world.begin();
      action.run();
      countAtEnd(world.cluster());
    } catch (RuntimeException | AssertionError e) {
      throw new SimulationFailure(world, options, e);
    }
  }

  /// Performs the actions that the seed draws.
  private static void draw(ScriptedWorld world, LoadConfig pace) {
    world.cluster().machines().forEach(machine -> world.perform(new Action.Start(machine.id())));
    for (int client = 1; client <= pace.clients(); client++) {
      RandomGenerator demand = RandomSources.of(world.seed(), "demand " + client);
      new RequestSchedule(client, world, pace.pauseMicrosMax(), demand, RequestSchedule::ofKeys)
          .start(pace.requestsPerClient());
    }
    if (!world.cluster().config().core().appliesAsync()) { // A program has no revisions.
      int client = pace.clients() + 1;
      RandomGenerator demand = RandomSources.of(world.seed(), "demand of the store");
      new RequestSchedule(
              client, world, pace.storePauseMicrosMax(), demand, RequestSchedule::ofStore)
          .start(1);
    }
    new FaultSchedule(world, pace, RandomSources.of(world.seed(), "nemesis")).start();
    world.pass(pace.busyMicros());
    world.settle();
  }

  /// Performs the actions of a script.
  private static void follow(ScriptedWorld world, Script script) {
    for (Script.Moment moment : script.moments()) {
      world.pass(moment.micros() - world.nowMicros());
      moment.actions().forEach(world::perform);
    }
    world.pass(script.endMicros() - world.nowMicros());
    if (script.settles()) {
      world.settle();
    }
  }

  /// Adds the marks that the parts of a world have counted themselves during the run.
  private static void countAtEnd(World cluster) {
    Coverage coverage = cluster.coverage();
    cluster.safety().history().marks().forEach(coverage::reach);
    coverage.reach(Mark.MESSAGE_LOST, cluster.network().lost());
    for (SimulatedNode node : cluster.machines()) {
      node.disk().countRefusedSnapshots();
      DurableModel model = cluster.safety().disk(node.id());
      coverage.reach(Mark.MISDIRECTED_REPAIRED, model.misdirectedRepaired());
    }
  }
}
