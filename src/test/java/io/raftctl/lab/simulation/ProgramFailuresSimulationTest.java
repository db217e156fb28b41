package io.raftctl.lab.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.health.Duty;
import io.raftctl.health.DutyReport;
import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.world.InjectedBug;
import io.raftctl.lab.simulation.world.SimulatedProgram;
import io.raftctl.lab.simulation.world.SimulatedProgram.Fault;
import io.raftctl.node.Answer;
import io.raftctl.node.Node;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.MachineCall;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// A program that fails in each call of one kind costs only those calls.
class ProgramFailuresSimulationTest {
  private static final long SECOND = 1_000_000;

  private ScriptedWorld world;
  private NodeId leader;
  private NodeId follower;

  @BeforeEach
  void begin() {
    NodeConfig calm = NodeConfig.CALM;
    var nodes =
        new NodeConfig(
            calm.electionTicks(),
            calm.features(),
            calm.segmentBytes(),
            calm.snapshotBytes(),
            calm.limits(),
            calm.sessions(),
            calm.values(),
            true,
            true);
    var config =
        new WorldConfig(
            3, 0, LinkConfig.CALM, DiskConfig.CALM, nodes, EnumSet.of(FaultConfig.CRASHES));
    world = new ScriptedWorld(1, config, RunObservers.none(), InjectedBug.NONE);
    world.begin();
    world.begun().forEach(id -> program(id).repair());
    assertThat(increment()).isEqualTo("1");
    world.pass(3 * SECOND);
    leader = world.leader().orElseThrow();
    follower = world.begun().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
  }

  private SimulatedProgram program(NodeId id) {
    return world.cluster().node(id).run().program();
  }

  private Node node(NodeId id) {
    return world.cluster().node(id).run().services().commands().node();
  }

  private List<Duty> failingDuties(NodeId id) {
    return node(id).duties().reports().stream().map(DutyReport::duty).toList();
  }

  private String increment() {
    return ((Answer.Done) world.submit("incr n", null, 30 * SECOND)).reply().text();
  }

  @ParameterizedTest
  @EnumSource
  void failedSnapshotCostsOnlyThatSnapshot(Fault fault) {
    world.begun().forEach(id -> program(id).failAlways(MachineCall.SNAPSHOT, fault));
    assertThat(increment()).isEqualTo("2");

    CompletableFuture<Long> saved = node(leader).saver().save();

    assertThat(world.passUntil(saved::isCompletedExceptionally, 10 * SECOND)).isTrue();
    assertThat(increment()).isEqualTo("3");
    world.pass(10 * SECOND);
    assertThat(failingDuties(leader)).containsExactly(Duty.SAVE_SNAPSHOTS);
    assertThat(increment()).isEqualTo("4");

    world.begun().forEach(id -> program(id).repair());
    world.pass(200 * SECOND);
    assertThat(world.begun()).allMatch(id -> failingDuties(id).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({"END, it ended with exit code 1", "HANG, it gave no answer within 3 s"})
  void failedQueryCostsOnlyThatRead(Fault fault, String reason) {
    program(leader).failAlways(MachineCall.QUERY, fault);

    Answer answer =
        world.read("get n".getBytes(UTF_8), Input.Consistency.LINEARIZABLE, leader, 30 * SECOND);

    assertThat(answer.toString()).contains("the program has failed at this query: " + reason);
    assertThat(increment()).isEqualTo("2");
  }

  @ParameterizedTest
  @EnumSource
  void leaderWhoseProgramCannotStartHandsOver(Fault fault) {
    program(leader).failAlways(MachineCall.START, fault);
    program(leader).discardState();

    assertThat(increment()).isEqualTo("2");
    assertThat(world.leader()).get().isNotEqualTo(leader);
    assertThat(node(leader).duties().reports())
        .filteredOn(it -> it.endsReadiness(true))
        .extracting(DutyReport::duty)
        .containsExactly(Duty.RUN_PROGRAM);

    program(leader).repair();
    assertThat(world.passUntil(() -> failingDuties(leader).isEmpty(), 30 * SECOND)).isTrue();
  }

  @Test
  void leaderStaysIfNoProgramCanStart() {
    for (NodeId id : world.begun()) {
      program(id).failAlways(MachineCall.START, Fault.END);
      program(id).discardState();
    }
    long term = node(leader).status().term();

    world.pass(20 * SECOND);

    assertThat(node(leader).status().term()).isEqualTo(term);
  }

  @ParameterizedTest
  @EnumSource(names = {"START", "COMMAND"})
  void hangingProgramOfAFollowerIsEnded(MachineCall kind) {
    program(follower).failAlways(kind, Fault.HANG);
    program(follower).discardState();
    assertThat(increment()).isEqualTo("2");
    world.pass(SECOND);

    program(follower).failAlways(kind, null); // The call that hangs still does not return.

    long applied = node(leader).status().log().appliedIndex();
    assertThat(
            world.passUntil(
                () -> node(follower).status().log().appliedIndex() >= applied, 70 * SECOND))
        .isTrue();
  }

  @Test
  void nodesHaveEqualDigestsInAPauseAndUnderLoad() {
    for (int count = 0; count < 1_100; count++) {
      var _ = increment();
    }
    world.pass(3 * SECOND);

    var ofLeader = node(leader).stateDigests().recent();
    assertThat(ofLeader).containsKeys(1024L, node(leader).status().log().appliedIndex());
    assertThat(ofLeader.get(1024L)).isNotEqualTo(ofLeader.lastEntry().getValue());
    assertThat(node(follower).stateDigests().recent().tailMap(1024L))
        .isEqualTo(ofLeader.tailMap(1024L));
  }
}
