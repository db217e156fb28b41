package io.raftctl.node.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.Message;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.offline.Survivor;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The blocks of a history in the files of a node.
class SealedHistoryTest {
  private static final Bytes KEY = Bytes.of("k");

  /// Ten chunks, and one event of the next one.
  private static final int PUTS = 641;

  private ValueNode node = ValueNode.fresh();

  private static Bytes valueAt(long revision) {
    return Bytes.of("v%07d".formatted(revision));
  }

  private static Bytes readAt(ValueNode node, long revision) {
    return Objects.requireNonNull(node.space().writtenAt(KEY, revision)).value();
  }

  private void put(int count) {
    for (int i = 0; i < count; i++) {
      node.apply(Request.Put.of(KEY, valueAt(node.space().revision() + 1)));
    }
  }

  /// Small and large values, of which some stay and others are replaced or deleted, before and
  /// after a compaction within a page.
  private void putMixed() {
    for (int i = 0; i < 300; i++) {
      node.put("cold" + i % 200, i);
      node.apply(Request.Put.of(Bytes.of("small" + i % 200), valueAt(i)));
      if (i % 7 == 0) {
        node.apply(new Request.DeleteRange(KeyRange.key(Bytes.of("cold" + i / 2)), false));
      }
      node.work();
    }
    node.pass();
    node.apply(new Request.Compact(333));
  }

  private ValueNode restarted() {
    node.disk.crash();
    return new ValueNode(node.disk, ValueNode.OPTIONS);
  }

  private byte[] checkpoint() {
    return node.disk.contents(node.files("snapshot-").getLast());
  }

  private static byte[] sent(ValueNode sender) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Message.WithChunk part : sender.send(1_000)) {
      byte[] data = new byte[part.chunk().data().remaining()];
      part.chunk().data().duplicate().get(data);
      bytes.writeBytes(data);
    }
    return bytes.toByteArray();
  }

  private void zeroValueFiles() {
    node.files("values-")
        .forEach(name -> node.disk.rot(name, new byte[node.disk.contents(name).length]));
  }

  @Test
  void onlyOldEventsLeaveTheHeap() {
    put(PUTS);
    byte[] before = node.state();
    node.pass();
    assertThat(node.space().blocks()).isNotEmpty();
    assertThat(node.get("k").isLarge()).isFalse();
    assertThat(node.valueBytes()).isEqualTo(node.space().largeBytes());
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void checkpointHasNoSealedEvent() {
    put(PUTS);
    node.pass();
    long valueBytes = node.valueBytes();
    node.snapshot();
    assertThat(new String(checkpoint(), UTF_8))
        .doesNotContain(valueAt(100).text())
        .contains(valueAt(PUTS + 1).text());
    assertThat(node.valueBytes()).isEqualTo(valueBytes);
  }

  @Test
  void quietNodeTakesItsNextCheckpointSooner() {
    IntStream.range(0, 50).forEach(number -> node.put("large" + number, number));
    node.compact();
    node.snapshot();
    long saved = node.index();
    node.disk.crash();
    node = new ValueNode(node.disk, ValueNode.OPTIONS, 1_000);
    put(1);

    node.applied(checkpoint().length + 1L);
    node.pass();
    node.pass();
    assertThat(node.newest().last().index()).isEqualTo(saved);

    node.pass();
    node.pass();
    assertThat(node.newest().last().index()).isEqualTo(node.index());
  }

  @Test
  void startReadsNoBlock() {
    put(PUTS);
    node.pass();
    node.snapshot();
    zeroValueFiles();

    ValueNode restarted = restarted();

    assertThat(restarted.get("k").value()).isEqualTo(valueAt(PUTS + 1));
    assertThat(restarted.values.corrupt().count()).isZero();
  }

  @Test
  void restartAndCleaningKeepAllRevisions() {
    putMixed();
    node.snapshot();
    byte[] before = node.state();
    long heapBytes = node.space().heapBytes();

    node = restarted();
    assertThat(node.state()).isEqualTo(before);
    assertThat(node.space().heapBytes()).isEqualTo(heapBytes);
    assertThat(node.defragment()).isCompleted();
    assertThat(node.state()).isEqualTo(before);
    assertThat(restarted().state()).isEqualTo(before);
  }

  /// A cleaning would otherwise copy such a value twice, or move only one of the two objects.
  @Test
  void keyAndBlockShareALargeValueAlsoAfterARestart() throws Exception {
    putMixed();
    node.snapshot();
    node = restarted();

    KeySpace space = node.space();
    KeyRange key = KeyRange.key(Bytes.of("cold199"));
    KeyValue current = space.pairs(key).iterator().next();
    KeyValue written = space.events(current.modRevision(), key).getFirst().pair();

    assertThat(current.modRevision()).isLessThan(space.blocks().getLast().end());
    assertThat(written.largeValue()).isNotNull().isSameAs(current.largeValue());
  }

  @Test
  void peersGetTheSameSnapshotAsFromANodeWithoutBlocks() {
    putMixed();
    node.snapshot();
    byte[] withBlocks = sent(node);

    node = ValueNode.fresh(FormatVersion.NEWEST, new ValueOptions(Integer.MAX_VALUE, 1, 0, 0));
    putMixed();
    node.snapshot();

    assertThat(node.space().blocks()).isEmpty();
    assertThat(withBlocks).isEqualTo(sent(node));
  }

  @Test
  void receivedHistoryIsSealedWhileItIsLoaded() {
    putMixed();
    node.snapshot();
    ValueNode peer = ValueNode.fresh();

    peer.receive(node.send(1_000));

    assertThat(peer.space().blocks()).isNotEmpty();
    assertThat(peer.state()).isEqualTo(node.state());
    peer.disk.crash();
    assertThat(new ValueNode(peer.disk, ValueNode.OPTIONS).state()).isEqualTo(node.state());
  }

  @Test
  void defragFreesCompactedBlocks() {
    put(PUTS);
    node.pass();
    node.apply(new Request.Compact(node.space().revision()));
    assertThat(node.defragment()).isCompleted();
    assertThat(node.valueBytes()).isZero();
  }

  @Test
  void snapshotWaitsUntilTheBlockIsInTheState() {
    put(PUTS);
    byte[] before = node.state();
    node.snapshots.saver().applied(0, () -> false, node.applier::state);
    node.snapshot();
    assertThat(node.store.valueFiles()).isNotEmpty();
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void eventsStayInTheHeapWhileTheDiskIsFull() {
    put(PUTS);
    byte[] before = node.state();
    node.disk.limit(node.disk.used() + 1_500);
    node.pass();
    assertThat(node.space().blocks()).isEmpty();

    node.disk.limit(Long.MAX_VALUE);
    IntStream.range(0, 21).forEach(_ -> node.pass());
    assertThat(node.space().blocks()).isNotEmpty();
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void powerCutWhileBlocksAreWrittenAndDroppedLosesNothing() {
    boolean hasCrashed = true;
    for (int operation = 1; hasCrashed; operation += 2) {
      node = ValueNode.fresh();
      put(200);
      node.pass();
      node.snapshot();
      byte[] before = node.state();
      long index = node.index();
      put(200);
      node.apply(new Request.Compact(300));
      byte[] after = node.state();

      node.disk.crashAfter(operation);
      try {
        node.pass();
        var _ = node.defragment();
        hasCrashed = false;
      } catch (SimulatedDisk.SimulatedCrash e) {
        // The power is gone.
      }

      node = restarted();
      assertThat(node.state())
          .as("after operation %d", operation)
          .isEqualTo(node.index() == index ? before : after);
      assertThat(node.index() > index || hasCrashed).isTrue();
    }
  }

  @Test
  void corruptBlockIsRefusedAndPreventsNoCompactionOrCheckpoint() {
    put(PUTS);
    node.pass();
    zeroValueFiles();
    assertThatThrownBy(() -> readAt(node, 100)).isInstanceOf(UnreadableValueException.class);

    node.apply(new Request.Compact(100));
    node.snapshot();

    assertThat(node.newest().last().index()).isEqualTo(node.index());
    assertThat(node.send(1_000)).isEmpty();
    node = restarted();
    assertThat(node.get("k").value()).isEqualTo(valueAt(PUTS + 1));
    node.apply(new Request.Compact(node.space().revision()));
    node.snapshot();
    assertThat(node.send(1_000)).isNotEmpty();
  }

  @Test
  void corruptBlockIsReplacedByACopyOfItsEvents() throws Exception {
    putMixed();
    ValueNode peer = node;
    node = ValueNode.fresh();
    putMixed();
    node.corrupt(valueAt(250));
    assertThatThrownBy(node::state).isInstanceOf(UnreadableValueException.class);

    for (HistoryBlock block : node.values.corrupt().in(node::space).blocks()) {
      BlockCopy copy = node.space().beginCopy(block, ValueNode.OPTIONS.smallBytesMax());
      while (!copy.isComplete()) {
        copy.add(nextEvent(peer.space(), copy.wanted()));
      }
      CompletableFuture<Void> done = node.snapshots.saver().repair(copy);
      node.pass();
      assertThat(done).isCompleted();
    }

    assertThat(node.defragment()).isCompleted();
    assertThat(node.state()).isEqualTo(peer.state());
    assertThat(restarted().state()).isEqualTo(peer.state());
  }

  private static Bytes nextEvent(KeySpace keys, BlockCopy.Wanted wanted) throws Exception {
    KeyChange event =
        wanted.skipped() == 0
            ? keys.events(wanted.from()).getFirst()
            : keys.events(wanted.from() + 1).getFirst();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    BlockCopy.write(event, wanted.valueBytesMax(), new DataOutputStream(bytes));
    return Bytes.wrap(bytes.toByteArray());
  }

  @Test
  void salvageKeepsTheKeysIfABlockIsLost() throws IOException {
    put(PUTS);
    node.pass();
    node.snapshot();
    Request.Range old = Request.Range.of(KeyRange.prefix(KEY)).at(100);
    node.writeLog(
        new Request.Txn(
            List.of(), List.of(old, Request.Put.of(Bytes.of("later"), KEY)), List.of()));
    zeroValueFiles();

    try (Survivor survivor = Survivor.open(node.disk, 0);
        SalvagedState salvaged = new SalvagedState(survivor)) {
      KeySpace keys = (KeySpace) salvaged.state().state().machine();
      assertThat(keys.pairs(KeyRange.ALL))
          .map(KeyValue::value)
          .containsExactly(valueAt(PUTS + 1), KEY);
      assertThat(salvaged.losesHistory()).isTrue();
      assertThat(salvaged.lostKeys()).isEmpty();
    }
  }

  /// A lock's transaction reads a range, and must not wait for another thread because of that.
  @Test
  void rangesOfCurrentKeysNeedNoFile() {
    put(PUTS);
    node.pass();
    Request.Range range = Request.Range.of(KeyRange.prefix(KEY));
    assertThat(node.space().mayReadLargeValues(range)).isFalse();
    assertThat(node.space().mayReadLargeValues(range.at(2))).isTrue();
  }
}
