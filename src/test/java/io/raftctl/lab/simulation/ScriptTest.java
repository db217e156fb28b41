package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.NamedFault;
import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Script;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The recorded script of a run gives the same run again.
@CpuBound
class ScriptTest {
  private static void assertSame(long seed, RunOptions choice) {
    ScriptedWorld played = Simulation.play(seed, choice, RunObservers.none(), InjectedBug.NONE);
    Script script = played.script();

    Simulation.Report again = Simulation.run(script, InjectedBug.NONE);

    assertThat(again.traceHash()).as("seed %d", seed).isEqualTo(played.report().traceHash());
    assertThat(again.acknowledged()).isEqualTo(played.report().acknowledged());
  }

  /// `SeedScriptTest` covers the first seeds, and also writes and reads their lines.
  @Test
  @LongRun
  void scriptOfASeedGivesTheSameRun() {
    for (long seed = 26; seed <= Depth.count(28, 50); seed++) {
      assertSame(seed, RunOptions.NONE);
    }
  }

  @Test
  @LongRun
  void scriptWithAllFaultsGivesTheSameRun() {
    Set<NamedFault> all = EnumSet.allOf(NamedFault.class);
    for (long seed = 1; seed <= Depth.count(3, 10); seed++) {
      assertSame(seed, new RunOptions(5, all));
    }
  }
}
