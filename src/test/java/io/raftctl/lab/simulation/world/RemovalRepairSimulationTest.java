package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.disk.EntryRot;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.lab.simulation.script.Action.DiskFault;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.testing.CpuBound;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The only intact copy of an entry is at a node whose removal is not committed.
@CpuBound
class RemovalRepairSimulationTest {
  /// A crash may keep entries that were not synced, and then the repair is easier. So there are
  /// several seeds.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void entryIsFetchedFromTheNodeThatIsBeingRemoved(long seed) {
    World world =
        new World(seed, MixedDirectories.config(3, false), RunObservers.none(), InjectedBug.NONE);
    for (SimulatedNode node : world.machines()) {
      node.limitFormats(FormatVersion.NEWEST);
      node.start();
    }
    await(world, () -> world.anyLeader().isPresent());
    world.pass(5 * SECOND);
    SimulatedNode leaving = world.anyLeader().orElseThrow();
    List<SimulatedNode> others = world.machines().stream().filter(it -> it != leaving).toList();
    SimulatedNode lagging = others.getFirst();
    SimulatedNode damaged = others.getLast();
    lagging.disk().inject(new DiskFault.HangForGood());
    submit(leaving, "put k v");
    EntryId written = leaving.raft().last();
    var remaining = new TreeSet<>(List.of(damaged.id(), lagging.id()));
    Configuration members = leaving.raft().members();
    leaving.change(
        members,
        new MembershipChange(remaining, members.learners(), members.joining(), new TreeMap<>()),
        _ -> {});
    await(world, () -> !damaged.raft().members().contains(leaving.id()));
    world.pass(SECOND / 20);
    // With the longest log, the damaged node will vote for nobody.
    leaving.disk().inject(new DiskFault.HangForGood());
    leaving.submit(null, "put k w".getBytes(UTF_8), _ -> {});
    world.pass(SECOND / 20);

    world.machines().forEach(SimulatedNode::crash);
    assertThat(EntryRot.inject(damaged.storage(), new SplittableRandom(1), written::equals))
        .isEqualTo(written);
    world.safety().disk(damaged.id()).rots(written);
    world.machines().forEach(SimulatedNode::start);
    world.pass(20 * SECOND);

    assertThat(damaged.raft().damage().any()).isFalse();
    assertThat(lagging.appliedIndex()).isGreaterThan(written.index());
  }
}
