package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.LongRun;
import org.junit.jupiter.api.Test;

/// The time within which a cluster must agree after its last fault.
class FinalAgreementTest {
  /// The nodes of this seed are 180 ms apart, and send a snapshot of 22 KB in parts of 60 bytes.
  @Test
  @LongRun
  void slowSnapshotMayTakeLongerThanAMinute() {
    assertThat(Simulation.run(1157, RunOptions.NONE, RunObservers.none()).simulatedMicros())
        .isGreaterThan(100_000_000);
  }
}
