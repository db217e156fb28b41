package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.simulation.config.DiskConfig;
import io.raftctl.lab.simulation.config.FaultConfig;
import io.raftctl.lab.simulation.config.LinkConfig;
import io.raftctl.lab.simulation.config.NodeConfig;
import io.raftctl.lab.simulation.config.WorldConfig;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.observers.RunObservers;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.store.StoreService;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.testing.CpuBound;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import org.junit.jupiter.api.Test;

/// A member loses all blocks of its history, and gets their events from its peers.
@CpuBound
class BlockRepairSimulationTest {
  private static final int PUTS = 300;
  private static final int COMPACTED = 20;

  private final World world = new World(1, withTinyFiles(), RunObservers.none(), InjectedBug.NONE);

  private static WorldConfig withTinyFiles() {
    NodeConfig calm = NodeConfig.CALM;
    ValueOptions tiny = new ValueOptions(2, 400, 2_000, Long.MAX_VALUE);
    NodeConfig core =
        new NodeConfig(
            calm.electionTicks(),
            calm.features(),
            4 << 10,
            10_000,
            calm.limits(),
            calm.sessions(),
            tiny,
            false,
            true);
    return new WorldConfig(
        3, 0, LinkConfig.CALM, DiskConfig.CALM, core, EnumSet.of(FaultConfig.CRASHES));
  }

  private static StoreService store(SimulatedNode node) {
    return node.run().services().store();
  }

  /// Empty while a part of the state cannot be read.
  private static byte[] state(SimulatedNode node) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try {
      store(node).localKeys().write(bytes);
    } catch (IOException | UnreadableValueException e) {
      bytes.reset();
    }
    return bytes.toByteArray();
  }

  @Test
  void memberGetsItsWholeHistoryBack() {
    world.useStore();
    for (SimulatedNode node : world.machines()) {
      node.install(FormatVersion.NEWEST);
      node.start();
    }
    await(world, () -> world.anyLeader().isPresent());
    world.pass(5 * SECOND);
    SimulatedNode leader = world.anyLeader().orElseThrow();
    SimulatedNode member =
        world.machines().stream().filter(node -> node != leader).findFirst().orElseThrow();
    Caller client = SimulatedServices.caller(ClientApi.HTTP, Duration.ofSeconds(20));
    for (int put = 0; put < PUTS; put++) {
      submit(leader, "put k%d %s".formatted(put % 70, put % 3 == 0 ? "large" + put : put % 10));
    }
    await(
        world, store(leader).execute(client, new Request.Compact(COMPACTED), Result.class)::isDone);
    world.pass(5 * SECOND);
    await(world, store(member).defragment(client)::isDone);
    assertThat(store(member).localKeys().blocks()).hasSizeGreaterThan(2);

    member.crash();
    SimulatedDisk disk = member.storage();
    disk.contents().stream().filter(ValueFiles::isName).toList().forEach(disk::lose);
    member.expectCorruptValues();
    member.start();

    assertThat(state(member)).isEmpty();
    world.pass(30 * SECOND);
    assertThat(member.run().services().commands().node().corruption()).isEmpty();
    assertThat(state(member)).isNotEmpty().isEqualTo(state(leader));
  }
}
