package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.world.Bugs;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Worlds with an artificial bug, for tests of the commands that run seeds. Every voter votes for
/// every candidate.
public final class BrokenWorld {
  private BrokenWorld() {}

  public static Simulation.Report run(long seed, RunOptions choice, RunObservers observers) {
    return Simulation.run(seed, choice, observers, Bugs.EVERY_VOTE_IS_GRANTED);
  }

  public static Simulation.Shrunk shrink(
      SimulationFailure failure, Consumer<Script> progress, BooleanSupplier stopped) {
    return Simulation.shrink(failure, progress, stopped, Bugs.EVERY_VOTE_IS_GRANTED);
  }
}
