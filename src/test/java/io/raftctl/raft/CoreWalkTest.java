package io.raftctl.raft;

import io.raftctl.raft.kit.CoreCluster;
import io.raftctl.testing.CpuBound;
import io.raftctl.testing.Depth;
import io.raftctl.testing.LongRun;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Random walks over a [CoreCluster]: any event may occur at any time, the properties of Figure 3
/// must always hold, and after the last fault the nodes must agree and continue, if enough of them
/// are intact.
///
/// The simulation does the same to whole nodes. These walks also reach orders of messages that no
/// transport would produce. They run only the core, so a failure has few possible causes.
@LongRun
@CpuBound
class CoreWalkTest {
  @ParameterizedTest(name = "{0} nodes, seeds {1} to {2}")
  @CsvSource({"1, 1, 5", "2, 6, 15", "3, 16, 55", "4, 56, 65", "5, 66, 100"})
  void randomEventsLoseNoCommittedEntry(int nodes, int firstSeed, int lastSeed) {
    for (int seed = firstSeed; seed <= lastSeed; seed += Depth.count(3, 1)) {
      try {
        CoreWalk walk = new CoreWalk(nodes, new SplittableRandom(seed));
        walk.takeSteps();
        walk.requireRecovery();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError(nodes + " nodes, seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }
}
