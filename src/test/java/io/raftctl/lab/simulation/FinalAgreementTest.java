package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.LongRun;
import org.junit.jupiter.api.Test;

/// The time within which a cluster must agree after its last fault.
class FinalAgreementTest {
  /// The nodes of this seed are far apart. They send a snapshot in parts of 60 bytes, and then 600
  /// entries, one for each round trip. A change of the core or of the disk may need another such
  /// seed.
  @Test
  @LongRun
  void slowCatchUpMayTakeLongerThanAMinute() {
    assertThat(Simulation.run(421, RunOptions.NONE, RunObservers.none()).simulatedMicros())
        .isGreaterThan(100_000_000);
  }
}
