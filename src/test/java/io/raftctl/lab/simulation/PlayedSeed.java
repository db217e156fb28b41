package io.raftctl.lab.simulation;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.world.InjectedBug;

/// The script and the trace hash of a successful seed, for tests of scripts.
public record PlayedSeed(long traceHash, Script script) {
  public static PlayedSeed of(long seed, RunOptions choice) {
    ScriptedWorld played = Simulation.play(seed, choice, RunObservers.none(), InjectedBug.NONE);
    return new PlayedSeed(played.report().traceHash(), played.script());
  }
}
