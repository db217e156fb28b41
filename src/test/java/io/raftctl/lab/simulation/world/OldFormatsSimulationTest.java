package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.read;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.node.Answer;
import io.raftctl.raft.members.FormatVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A log that begins in old formats.
class OldFormatsSimulationTest {
  @ParameterizedTest
  @ValueSource(ints = {FormatVersion.FIRST, FormatVersion.RELEASE_0_2, FormatVersion.RELEASE_0_6})
  void stopOfAllNodesRaisesTheFormatsAlthoughOneStaysDown(int old) {
    World world =
        new World(1, MixedDirectories.config(3, true), RunObservers.none(), InjectedBug.NONE);
    world.useStore();
    world.limitFormats(old);
    world.machines().forEach(SimulatedNode::start);
    await(world, () -> world.anyLeader().isPresent());
    world.pass(SECOND);
    assertThat(submit(world.anyLeader().orElseThrow(), "put who old"))
        .isInstanceOf(Answer.Done.class);
    assertThat(world.machines()).allMatch(node -> node.members().formats() == old);
    world.machines().forEach(SimulatedNode::stop);

    world.machines().subList(0, 2).forEach(SimulatedNode::start);
    await(world, () -> world.anyLeader().isPresent());

    assertThat(world.anyLeader().orElseThrow().members().formats()).isEqualTo(FormatVersion.FLOOR);
    SimulatedNode late = world.machines().getLast();
    late.start();
    await(world, () -> late.members().formats() == FormatVersion.FLOOR);
    assertThat(read(late)).isEqualTo("old");
  }
}
