package io.raftctl.lab.simulation.world;

import static io.raftctl.lab.simulation.world.MixedDirectories.SECOND;
import static io.raftctl.lab.simulation.world.MixedDirectories.await;
import static io.raftctl.lab.simulation.world.MixedDirectories.submit;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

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
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.testing.CpuBound;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A member loses blocks of its history, and gets their events from its peers.
@CpuBound
class BlockRepairSimulationTest {
  private static final int PUTS = 300;
  private static final int COMPACTED = 20;

  private final World world = new World(1, withTinyFiles(), RunObservers.none(), InjectedBug.NONE);
  private SimulatedNode leader;
  private SimulatedNode member;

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

  @BeforeEach
  void sealBlocks() {
    world.useStore();
    for (SimulatedNode node : world.machines()) {
      node.limitFormats(FormatVersion.NEWEST);
      node.start();
    }
    await(world, () -> world.anyLeader().isPresent());
    world.pass(5 * SECOND);
    leader = world.anyLeader().orElseThrow();
    member = world.machines().stream().filter(node -> node != leader).findFirst().orElseThrow();
    Caller client = SimulatedServices.caller(ClientApi.HTTP, Duration.ofSeconds(20));
    for (int put = 0; put < PUTS; put++) {
      submit(leader, "put k%d %s".formatted(put % 70, put % 3 == 0 ? "large" + put : put % 10));
    }
    await(
        world, store(leader).execute(client, new Request.Compact(COMPACTED), Result.class)::isDone);
    world.pass(5 * SECOND);
    await(world, store(member).defragment(client)::isDone);
    assertThat(store(member).localKeys().blocks()).hasSizeGreaterThan(2);
    submit(leader, "put last 1");
    world.pass(SECOND);
  }

  @Test
  void memberGetsItsWholeHistoryBack() {
    member.crash();
    valueFiles().forEach(member.storage()::lose);
    member.expectCorruptValues();
    member.start();

    assertRepair();
  }

  @Test
  void noSnapshotKeepsAReplacedBlock() {
    store(member).localKeys().blocks().getLast().parts().forEach(this::overwrite);
    member.expectCorruptValues();

    assertRepair();
  }

  private void overwrite(LargeValue part) {
    String intact = new String(part.read(), ISO_8859_1);
    for (String name : valueFiles()) {
      byte[] bytes = member.storage().contents(name);
      int at = new String(bytes, ISO_8859_1).indexOf(intact);
      if (at >= 0) {
        Arrays.fill(bytes, at, at + intact.length(), (byte) '?');
        member.storage().rot(name, bytes);
      }
    }
  }

  private List<String> valueFiles() {
    return member.storage().contents().stream().filter(ValueFiles::isName).toList();
  }

  private void assertRepair() {
    assertThat(state(member)).isEmpty();
    await(world, () -> state(member).length > 0);
    assertThat(state(member)).isEqualTo(state(leader));

    world.pass(SECOND);
    SimulatedDisk disk = member.storage();
    for (String name : disk.contents().stream().filter(SnapshotNames::isName).toList()) {
      assertThatCode(() ->
              SnapshotStore.inspect(disk, SimulatedNode.CLUSTER, name, SnapshotReader::verify))
          .as(name)
          .doesNotThrowAnyException();
    }
    world.pass(30 * SECOND);
    assertThat(member.run().services().commands().node().corruption()).isEmpty();
  }
}
