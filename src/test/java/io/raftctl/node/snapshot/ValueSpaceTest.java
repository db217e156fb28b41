package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.storage.ReserveFile;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node frees the space of old values by itself. It has 100 keys with 13 KB, in files of 1 KB.
class ValueSpaceTest {
  private static final int KEYS = 100;
  private static final int VALUE_BYTES = ValueNode.value(1000).length();

  private final ValueNode node = ValueNode.fresh();
  private final SplittableRandom random = new SplittableRandom(1);

  ValueSpaceTest() {
    for (int key = 0; key < KEYS; key++) {
      node.put("k" + key, 1000 + key);
    }
    node.compact();
    assertThat(node.defragment()).isCompleted();
  }

  private void overwrite(int key) {
    node.put("k" + key, random.nextInt(1000, 10_000));
    node.compact();
  }

  private void leaveSpaceForACheckpointAnd(long bytes) {
    node.disk.limit(node.disk.used() + node.store.fileBytes(node.newest()) + bytes);
  }

  @Test
  void defragmentationNeedsSpaceForOnlyAFewFiles() {
    for (int key = 0; key < KEYS; key += 5) {
      overwrite(key);
    }
    // The history keeps the previous value of its last change.
    node.apply(Request.Put.of(Bytes.of("small"), Bytes.of("1")));
    node.compact();
    node.pass();
    byte[] state = node.state();
    leaveSpaceForACheckpointAnd(3_000);

    assertThat(node.defragment()).isCompleted();
    assertThat(node.valueBytes()).isEqualTo((long) KEYS * VALUE_BYTES);
    node.disk.crash();
    assertThat(new ValueNode(node.disk, ValueNode.OPTIONS).state()).isEqualTo(state);
  }

  @Test
  void overwritesNeverFillADiskWithSpaceForTwiceTheData() {
    leaveSpaceForACheckpointAnd((long) KEYS * VALUE_BYTES);
    for (int write = 0; write < 20 * KEYS; write++) {
      overwrite(random.nextInt(KEYS));
      node.applied(2L * VALUE_BYTES);
    }
    assertThat(node.disk.refused(_ -> true)).isZero();
  }

  @Test
  void startRestoresTheReserveBeforeEntriesCanTakeItsSpace() throws IOException {
    node.pass();
    new ReserveFile(node.disk).remove();
    node.disk.syncDirectory();
    node.disk.crash();

    ValueNode restarted = new ValueNode(node.disk, ValueNode.OPTIONS);

    assertThat(new ReserveFile(restarted.disk).bytes())
        .isGreaterThan(restarted.store.fileBytes(restarted.newest()));
  }

  @Test
  void receivedSnapshotGetsItsReserveBeforeEntriesCanTakeThatSpace() throws IOException {
    ValueNode follower = ValueNode.fresh();

    follower.receive(node.send(100_000));

    assertThat(new ReserveFile(follower.disk).bytes())
        .isGreaterThan(follower.store.fileBytes(follower.newest()));
  }

  @Test
  void idleNodeFreesCompactedValues() {
    for (int write = 0; write < 10 * KEYS; write++) {
      overwrite(write % KEYS);
      node.applied(VALUE_BYTES);
    }
    for (int upkeep = 0; upkeep < 20; upkeep++) {
      node.pass();
    }
    assertThat(node.valueBytes()).isLessThan(2L * KEYS * VALUE_BYTES);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bulkDeletionKeepsItsValuesForAnHourOrUntilACompaction(boolean compacts) {
    for (int key = 0; key < 70_000; key++) {
      node.apply(Request.Put.of(Bytes.of("small" + key), Bytes.of("1")));
    }
    node.apply(new Request.DeleteRange(KeyRange.from(Bytes.of("a")), false));
    while (node.applier.more()) {
      node.applier.apply(List.of());
    }
    assertThat(node.space().largeBytes()).as("in the history").isZero();
    node.applied(VALUE_BYTES);
    passMinutes(59);
    assertThat(node.valueBytes()).isGreaterThanOrEqualTo((long) KEYS * VALUE_BYTES);

    if (compacts) {
      node.compact();
      node.pass();
      node.pass();
    } else {
      passMinutes(2);
    }
    assertThat(node.valueBytes()).isLessThan((long) KEYS * VALUE_BYTES / 2);
  }

  private void passMinutes(int minutes) {
    for (int upkeep = 0; upkeep < 80 * minutes; upkeep++) {
      node.pass();
    }
  }

  @Test
  void readerKeepsOnlyTheFilesOfItsOwnState() throws IOException {
    byte[] expected = node.state();
    KeySpace old = node.space();
    try (ValueFiles.Pin pin = node.values.files().pin()) {
      pin.narrowTo(() -> node.values.filesOf(old));
      // The first cleaning moves half of the reader's values.
      for (int round = 0; round < 20; round++) {
        for (int key = round % 2; key < KEYS; key += 2) {
          overwrite(key);
        }
        assertThat(node.defragment()).isCompleted();
      }
      assertThat(node.valueBytes()).isLessThan(3L * KEYS * VALUE_BYTES);
      ByteArrayOutputStream read = new ByteArrayOutputStream();
      old.write(read);
      assertThat(read.toByteArray()).isEqualTo(expected);
    }
  }

  @Test
  void receivedSnapshotIsCleanedWithSpaceForOnlyAFewFiles() {
    ValueNode follower = followerWithLittleSpace();
    byte[] state = follower.state();

    assertThat(follower.defragment()).isCompleted();

    assertThat(follower.valueBytes())
        .isEqualTo(follower.space().largeBytes())
        .isEqualTo(follower.values.files().bytes());
    follower.disk.crash();
    assertThat(new ValueNode(follower.disk, ValueNode.OPTIONS).state()).isEqualTo(state);
  }

  @Test
  void readerKeepsTheEndOfAReceivedSnapshot() {
    ValueNode follower = followerWithLittleSpace();
    KeyValue last = follower.get("k99");
    try (ValueFiles.Pin _ = follower.values.files().pin()) {
      deleteForGood(follower, "k9");
      assertThat(follower.defragment()).isCompleted();
      assertThat(last.value()).isEqualTo(ValueNode.value(1099));
    }

    follower.pass();

    assertThatThrownBy(last::value).hasMessageContaining("compacted");
    assertThat(follower.values.corrupt().count()).isZero();
  }

  @Test
  void crashWhileAReceivedSnapshotIsCleanedLosesNoValue() {
    ValueNode whole = followerWithLittleSpace();
    long before = whole.disk.operations();
    assertThat(whole.defragment()).isCompleted();

    for (long operation = 1; operation <= whole.disk.operations() - before; operation++) {
      ValueNode follower = followerWithLittleSpace();
      follower.disk.crashAfter(operation);
      assertThatThrownBy(follower::defragment).isInstanceOf(SimulatedDisk.SimulatedCrash.class);
      follower.disk.crash();
      assertThat(new ValueNode(follower.disk, ValueNode.OPTIONS).state())
          .as("operation %d", operation)
          .isIn(node.state(), whole.state());
    }
  }

  /// Its values are in one file, and those near the start of it are deleted.
  private ValueNode followerWithLittleSpace() {
    ValueNode follower = ValueNode.fresh();
    follower.receive(node.send(100_000));
    assertThat(follower.files("values-")).hasSize(1);
    deleteForGood(follower, "k1");
    follower.disk.limit(follower.disk.used() + follower.store.fileBytes(follower.newest()) + 4_000);
    return follower;
  }

  private static void deleteForGood(ValueNode node, String prefix) {
    node.apply(new Request.DeleteRange(KeyRange.prefix(Bytes.of(prefix)), false));
    node.apply(Request.Put.of(Bytes.of("small"), Bytes.of("1")));
    node.compact();
  }

  /// A restored node has its values twice, until its first checkpoint.
  @Test
  void firstCheckpointNeedsNoSpaceForTheValues() {
    ValueNode source = ValueNode.fresh(FormatVersion.NEWEST, ValueNode.ALL_IN_HEAP);
    IntStream.range(0, KEYS).forEach(key -> source.put("k" + key, 1000 + key));
    source.snapshot();
    source.disk.crash();
    ValueNode restored = new ValueNode(source.disk, ValueNode.OPTIONS);
    restored.disk.limit(restored.disk.used() + (long) KEYS * VALUE_BYTES / 2);
    restored.put("new", 1);

    restored.snapshot();
    restored.pass();

    assertThat(restored.newest().last().index()).isEqualTo(restored.index());
  }
}
