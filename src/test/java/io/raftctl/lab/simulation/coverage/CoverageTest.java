package io.raftctl.lab.simulation.coverage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.role.NodeRole;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The rules for counting reached states and marks.
class CoverageTest {
  private final Coverage coverage = new Coverage();

  @Test
  void stateCountsOnce() {
    SplittableRandom random = new SplittableRandom(1);
    TreeSet<Long> twin = new TreeSet<>();
    for (int i = 0; i < 20_000; i++) {
      long state = random.nextInt(4) == 0 ? random.nextInt(50) : random.nextLong();
      twin.add(state);
      coverage.state(state);
      coverage.state(state);
    }
    assertThat(coverage.states()).isEqualTo(twin.size());
  }

  @Test
  void stepCountsOncePerConsequence() {
    EnumSet<StepResult> two = EnumSet.of(StepResult.SENT, StepResult.COMMITTED);
    coverage.step(NodeRole.LEADER, "AppendAccepted", two);
    coverage.step(NodeRole.LEADER, "AppendAccepted", two);
    assertThat(coverage.pairs()).isEqualTo(2);

    coverage.step(NodeRole.FOLLOWER, "AppendAccepted", EnumSet.of(StepResult.NOTHING));
    coverage.step(NodeRole.LEADER, "TermReply", EnumSet.of(StepResult.BECAME_LEADER));
    assertThat(coverage.pairs()).isEqualTo(4);
  }

  @Test
  void stepWithInputsOfSeveralKindsCountsForNone() {
    Input clock = new Input.Clock(1);
    Input tick = new Input.Tick();
    Input beat =
        new Input.Received(
            new Message.Heartbeat(new NodeId("1"), new NodeId("2"), 1, 1, 0),
            1,
            FormatVersion.NEWEST,
            null);

    assertThat(TurnCoverage.typeOf(List.of(clock, tick, tick))).isEqualTo("Tick");
    assertThat(TurnCoverage.typeOf(List.of(clock, beat))).isEqualTo("Heartbeat");
    assertThat(TurnCoverage.typeOf(List.of(clock, tick, beat))).isNull();
    assertThat(TurnCoverage.typeOf(List.of(beat, tick))).isNull();
    assertThat(TurnCoverage.typeOf(List.of(clock))).isNull();

    coverage.step(NodeRole.LEADER, null, EnumSet.of(StepResult.SENT));
    assertThat(coverage.pairs()).isZero();
  }

  @Test
  void markIsMissedUntilItIsReached() {
    assertThat(coverage.marksMissed()).hasSize(Coverage.marksKnown());
    coverage.reach(Mark.CUT_RING);
    coverage.reach(Mark.MESSAGE_LOST, 0);
    coverage.reach(Mark.DISK_LOST, 2);
    assertThat(coverage.marks()).isEqualTo(2);
    assertThat(coverage.count(Mark.DISK_LOST)).isEqualTo(2);
    assertThat(coverage.marksMissed())
        .contains(Mark.MESSAGE_LOST)
        .doesNotContain(Mark.CUT_RING, Mark.DISK_LOST);
  }
}
