package io.raftctl.lab.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.fault.RunOptions;
import io.raftctl.lab.simulation.observers.RunEvents;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.testing.LongRun;
import java.util.ArrayList;
import java.util.List;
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

  /// Two voters have an uncommitted change to exactly these two, and one of them has lost an entry
  /// that no other node got. The committed voters would be a majority without it, but they need the
  /// vote of the other one, whose log is newer.
  @Test
  @LongRun
  void lostEntryBlocksAnElectionByUncommittedMembers() {
    List<String> trace = new ArrayList<>();

    Simulation.run(
        1272,
        RunOptions.NONE,
        RunObservers.of(
            line -> {
              if (line.contains("lost for good")) {
                trace.add(line);
              }
            },
            new RunEvents(null)));

    assertThat(trace).hasSize(1);
  }
}
