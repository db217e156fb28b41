package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotDamagedException;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.storage.values.ValueWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Checkpoints and their values survive power losses, and their corruption does not spread.
class ValueDurabilityTest {
  private static final int POWER_LOSSES = 30;

  private final ValueNode node = ValueNode.fresh();

  ValueDurabilityTest() {
    fill(node);
  }

  private static void fill(ValueNode node) {
    IntStream.range(0, 20).forEach(key -> node.put("k" + key, key));
    node.snapshot();
  }

  private static ValueNode afterPowerLoss(SimulatedDisk disk, int seed) {
    SimulatedDisk copy = disk.copy(new SplittableRandom(seed));
    copy.crash();
    return new ValueNode(copy, ValueNode.OPTIONS);
  }

  @Test
  void repairOfALostFileIsDurable() throws IOException {
    node.disk.lose(ValueFiles.name(1));

    assertThat(node.values.corrupt().repair(node.get("k0"), ValueNode.value(0).shared())).isTrue();
    node.values.files().syncRepairs();

    for (int seed = 0; seed < POWER_LOSSES; seed++) {
      assertThat(afterPowerLoss(node.disk, seed).get("k0").value()).isEqualTo(ValueNode.value(0));
    }
  }

  /// Otherwise its repair would overwrite new values.
  @Test
  void numberOfALostFileIsNotUsedAgain() {
    List<String> lost = node.files("values-");
    lost.forEach(node.disk::lose);
    ValueNode next = afterPowerLoss(node.disk, 0);

    next.put("new", 99);
    next.pass();

    assertThat(next.files("values-")).isNotEmpty().doesNotContainAnyElementsOf(lost);
  }

  @Test
  void startRemovesTheValuesAfterTheCheckpointUnlessThatIsCorrupt() {
    List<String> saved = node.files("values-");
    node.disk.rot(ValueFiles.name(99), new byte[10]);
    assertThat(afterPowerLoss(node.disk, 0).files("values-")).isEqualTo(saved);

    corruptCheckpoint();

    ValueNode next = afterPowerLoss(node.disk, 0);
    assertThat(afterPowerLoss(next.disk, 0).files("values-")).containsAll(saved);
  }

  /// The old checkpoint is the only one, because the full disk has no space for the next.
  @Test
  void fullDiskKeepsTheCompactedValuesOfTheCheckpoint() {
    byte[] saved = node.state();
    node.disk.limit(node.disk.used());
    IntStream.range(0, 20).forEach(key -> node.put("k" + key, 100 + key));
    node.compact();
    node.pass();
    assertThat(node.values.isDiskFull()).isTrue();

    node.snapshot();

    assertThat(afterPowerLoss(node.disk, 0).state()).isEqualTo(saved);
  }

  /// The peer could not notice it, because it gets new checksums.
  @Test
  void corruptCheckpointIsNotSent() {
    corruptCheckpoint();

    assertThatThrownBy(() -> node.store.identify(node.newest()))
        .isInstanceOf(SnapshotDamagedException.class);
  }

  private void corruptCheckpoint() {
    String name = node.files("snapshot-").getLast();
    byte[] bytes = node.disk.contents(name);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("k17")] ^= 1;
    node.disk.rot(name, bytes);
  }

  @Test
  void receivedCheckpointIsNeverDurableBeforeItsValueFile() {
    List<Message.WithChunk> parts = node.send(100_000);
    crashAtEachOperation(follower -> follower.receive(parts));
  }

  @Test
  void ownCheckpointIsNeverDurableBeforeItsValueFiles() {
    crashAtEachOperation(ValueDurabilityTest::fill);
  }

  /// @param script leads a new node to the state of `node`
  private void crashAtEachOperation(Consumer<ValueNode> script) {
    ValueNode whole = ValueNode.fresh();
    long before = whole.disk.operations();
    script.accept(whole);

    for (long operation = 1; operation <= whole.disk.operations() - before; operation++) {
      ValueNode crashing = ValueNode.fresh();
      crashing.disk.crashAfter(operation);
      assertThatThrownBy(() -> script.accept(crashing))
          .isInstanceOf(SimulatedDisk.SimulatedCrash.class);
      for (int seed = 0; seed < POWER_LOSSES; seed++) {
        ValueNode next = afterPowerLoss(crashing.disk, seed);
        if (next.index() > 0) {
          assertThat(next.state()).isEqualTo(node.state());
        }
      }
    }
  }

  @Test
  void coreLearnsTheMembersOfAReceivedSnapshot() {
    ValueNode follower = ValueNode.fresh();

    follower.receive(node.send(100_000));

    assertThat(follower.inbox)
        .filteredOn(Input.SnapshotReceived.class::isInstance)
        .extracting(input -> ((Input.SnapshotReceived) input).members().formats())
        .containsExactly(FormatVersion.NEWEST);
  }

  @Test
  void nextCheckpointIsSentWholeAlthoughItsKeysSpanChunks() {
    var _ = node.send(100_000);
    IntStream.range(0, 3).forEach(key -> node.put("0123456".repeat(100_000) + key, key));
    node.snapshot();
    ValueNode follower = ValueNode.fresh();

    follower.receive(node.send(100_000));

    assertThat(follower.state()).isEqualTo(node.state());
  }

  /// A second sync could succeed without the lost bytes.
  @Test
  void failedSyncOfValuesIsFinal() throws IOException {
    ValueWriter writer = new ValueWriter(node.values.files(), 1_000, _ -> {});
    var _ = writer.write(List.of(new byte[1]));
    node.disk.failAfter(1);
    assertThatThrownBy(writer::sync).isInstanceOf(StorageException.class);

    assertThatThrownBy(writer::sync).isInstanceOf(StorageException.class);
    assertThatThrownBy(() -> writer.write(List.of(new byte[1])))
        .isInstanceOf(StorageException.class);
  }

  @Test
  void startFromASnapshotKeepsTheVoteOfItsTerm() {
    HardState voted = new HardState(1, new NodeId("2"));
    node.log.write(voted, List.of());
    node.log.sync();

    assertThat(afterPowerLoss(node.disk, 0).log.hardState()).isEqualTo(voted);
  }

  @Test
  void nextSnapshotRescuesTheValuesOfAFileThatWasDeletedWhileItWasOpen() {
    node.put("new", 99);
    byte[] state = node.state();
    node.disk.lose(ValueFiles.name(1));

    node.snapshot();

    assertThat(afterPowerLoss(node.disk, 0).state()).isEqualTo(state);
  }
}
