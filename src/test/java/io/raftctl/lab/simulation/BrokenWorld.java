package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.world.Bugs;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Worlds with an artificial bug, for tests of the commands that run seeds and scripts. Unless a
/// method says otherwise, every voter votes for every candidate.
public final class BrokenWorld {
  private BrokenWorld() {}

  public static Simulation.Report run(long seed, RunOptions choice, RunObservers observers) {
    return Simulation.run(seed, choice, observers, Bugs.EVERY_VOTE_IS_GRANTED);
  }

  public static Simulation.Shrunk shrink(
      SimulationFailure failure, Consumer<Script> progress, BooleanSupplier stopped) {
    return Simulation.shrink(failure, progress, stopped, Bugs.EVERY_VOTE_IS_GRANTED);
  }

  /// Creates a world for a script, and starts its nodes.
  public static ScriptedWorld world(long seed, WorldConfig config, RunObservers observers) {
    ScriptedWorld world = new ScriptedWorld(seed, config, observers, Bugs.EVERY_VOTE_IS_GRANTED);
    world.begin();
    return world;
  }

  /// The same, but the nodes answer every read from their own state.
  public static ScriptedWorld withStaleReads(
      long seed, WorldConfig config, RunObservers observers) {
    ScriptedWorld world = new ScriptedWorld(seed, config, observers, Bugs.EVERY_READ_IS_STALE);
    world.begin();
    return world;
  }
}
