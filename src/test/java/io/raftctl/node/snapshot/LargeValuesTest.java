package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.node.values.ValueOptions;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotWork;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.offline.Verification;
import io.raftctl.storage.snapshot.SnapshotFile;
import io.raftctl.storage.values.ValueFiles;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Values in files: their way there, their cleaning, their transfer and their repair.
class LargeValuesTest {
  private static final int VALUE_BYTES = ValueNode.value(100).length();

  private final ValueNode node = ValueNode.fresh();

  private static void fill(ValueNode node, int keys, int first) {
    for (int key = 0; key < keys; key++) {
      node.put("key " + key, first + key);
    }
    node.pass();
  }

  private static ValueNode restarted(ValueNode node) {
    node.disk.crash();
    return new ValueNode(node.disk, ValueNode.OPTIONS);
  }

  @Test
  void largeValuesCountForTheQuotaAndNotForTheHeap() {
    fill(node, 100, 100);

    long blockBytes =
        node.space().blocks().stream()
            .flatMap(block -> block.parts().stream())
            .mapToLong(LargeValue::length)
            .sum();
    assertThat(node.valueBytes() - blockBytes).isEqualTo(100L * VALUE_BYTES);
    assertThat(node.space().bytes()).isEqualTo(100L * (130 + 512 + VALUE_BYTES) + 590);
    assertThat(node.space().heapBytes() - node.space().historyHeapBytes())
        .isEqualTo(100L * 140 + 590);
    assertThat(node.space().historyHeapBytes()).isLessThan(100L * 250);
    assertThat(node.get("key 7").value()).isEqualTo(ValueNode.value(107));
  }

  @Test
  void commandsWaitWhileTooManyValuesAreUnwritten() {
    while (!node.applier.isWaiting()) {
      node.hand(Request.Put.of(Bytes.of("key"), ValueNode.value(100)));
    }
    long applied = node.index();
    assertThat(applied - 1).isEqualTo(ValueNode.OPTIONS.unwrittenBytesMax() / VALUE_BYTES + 1);
    assertThat(node.applier.more()).isFalse();

    node.work();
    node.applier.apply(List.of());

    assertThat(node.index()).isEqualTo(applied + 1);
  }

  @Test
  void valuesStayReadableWhileTheDiskIsFull() {
    node.disk.limit(node.disk.used());
    fill(node, 30, 100);
    assertThat(node.values.isDiskFull()).isTrue();
    assertThat(node.get("key 29").value()).isEqualTo(ValueNode.value(129));

    node.disk.limit(Long.MAX_VALUE);
    node.pass();

    assertThat(node.values.isDiskFull()).isFalse();
    assertThat(node.valueBytes()).isEqualTo(30L * VALUE_BYTES);
  }

  @Test
  void fullDiskIsFreedOfCompactedValues() {
    node.disk.limit(node.disk.used() + 20L * VALUE_BYTES);
    for (int put = 100; put < 150; put++) {
      node.put("key", put);
      node.compact();
    }
    node.pass();
    assertThat(node.values.isDiskFull()).isTrue();

    node.snapshot();

    assertThat(node.values.isDiskFull()).isFalse();
    assertThat(restarted(node).get("key").value()).isEqualTo(ValueNode.value(149));
  }

  @Test
  void filesStayWithinTwiceTheirValuesAndTwoSnapshotIntervals() {
    fill(node, 400, 100);
    RandomGenerator random = new SplittableRandom(1);
    for (int round = 0; round < 100; round++) {
      random.ints(40, 0, 400).forEach(key -> node.put("key " + key, 500 + key));
      node.compact();
      node.snapshot();
      assertThat(node.valueBytes()).isLessThan((2 * 400 + 4 * 40L) * VALUE_BYTES);
    }
    assertThat(restarted(node).space().size()).isEqualTo(400);
  }

  @Test
  void defragmentationLeavesNoDeletedValue() {
    fill(node, 100, 100);
    node.snapshot();
    node.apply(new Request.DeleteRange(KeyRange.prefix(Bytes.of("key 1")), false));
    node.put("last", 999);
    node.compact();

    assertThat(node.defragment()).isCompleted();

    assertThat(node.valueBytes()).isEqualTo(90L * VALUE_BYTES);
    assertThat(node.files("snapshot-")).hasSize(1);
    assertThat(node.state()).isEqualTo(restarted(node).state());
  }

  @Test
  void pinKeepsCompactedValuesForAReader() {
    fill(node, 20, 100);
    KeyValue old = node.get("key 3");
    try (ValueFiles.Pin _ = node.values.files().pin()) {
      fill(node, 20, 200);
      node.compact();
      assertThat(node.defragment()).isCompleted();
      assertThat(old.value()).isEqualTo(ValueNode.value(103));
    }

    node.pass();

    assertThatThrownBy(old::value).hasMessage("a value was compacted while it was being read");
    assertThat(node.values.corrupt().count()).isZero();
  }

  @Test
  void snapshotWithItsValuesIsReplacedByACheckpoint() throws IOException {
    ValueNode old = ValueNode.fresh(FormatVersion.RELEASE_0_3, ValueNode.ALL_IN_HEAP);
    fill(old, 20, 100);
    old.snapshot();
    assertThat(SnapshotFile.isCheckpoint(old.disk, old.files("snapshot-").getLast())).isFalse();
    byte[] state = old.state();

    ValueNode upgraded = restarted(old);
    upgraded.pass();

    assertThat(SnapshotFile.isCheckpoint(old.disk, old.files("snapshot-").getLast())).isTrue();
    assertThat(restarted(upgraded).state()).isEqualTo(state);
  }

  /// The values are longer and shorter than a chunk, and lie across the ends of chunks.
  @Test
  void newMemberCausesACheckpointOnceTheLogIsLongerThanTheLastOne() {
    ValueNode leader = ValueNode.fresh();
    fill(leader, 20, 0);
    leader.snapshot();
    Snapshot old = leader.newest();
    leader.put("later", 100);

    leader.expectMember(leader.store.fileBytes(old));
    assertThat(leader.newest()).isEqualTo(old);

    leader.expectMember(1);
    assertThat(leader.newest().last().index()).isEqualTo(leader.index());
  }

  @Test
  void checkpointIsSentAsTheSnapshotOfANodeWithoutValueFiles() {
    ValueNode inHeap = ValueNode.fresh(FormatVersion.NEWEST, ValueNode.ALL_IN_HEAP);
    RandomGenerator random = new SplittableRandom(2);
    for (int put = 0; put < 40; put++) {
      byte[] value = new byte[random.nextInt(1 << random.nextInt(2, 21))];
      random.nextBytes(value);
      Request request = Request.Put.of(Bytes.of("key " + put % 25), Bytes.wrap(value));
      node.apply(request);
      inHeap.apply(request);
    }
    node.snapshot();
    inHeap.snapshot();

    assertThat(node.store.fileBytes(node.newest())).isLessThan(10_000);
    assertThat(inHeap.newest().bytes()).isGreaterThan(1 << 20);
    assertThat(node.send(100_003)).isEqualTo(inHeap.send(100_003));
    assertThat(inHeap.state()).isEqualTo(restarted(node).state());
    ValueNode follower = ValueNode.fresh();
    follower.receive(inHeap.send(100_003));
    assertThat(restarted(follower).state()).isEqualTo(inHeap.state());
  }

  @Test
  void receivedSnapshotBecomesAValueFileAndACheckpoint() {
    fill(node, 50, 100);
    node.snapshot();
    ValueNode follower = ValueNode.fresh();
    List<Message.WithChunk> parts = node.send(1_000);

    // A leader repeats parts while the follower loads.
    follower.receive(Collections.nCopies(2, parts).stream().flatMap(List::stream).toList());

    assertThat(follower.newest()).isEqualTo(Snapshot.unidentified(node.newest().last()));
    assertThat(follower.files("values-")).hasSize(1);
    assertThat(follower.valueBytes()).isEqualTo(node.newest().bytes());
    assertThat(follower.send(1_000)).isEqualTo(parts);
    assertThat(restarted(follower).state()).isEqualTo(node.state());
  }

  /// A leader of 0.7.0 keeps the first formats while a member is down.
  @Test
  void storeWithoutRevisionsSurvivesACheckpointAndATransfer() throws IOException {
    ValueNode leader = ValueNode.fresh(FormatVersion.FIRST, ValueNode.OPTIONS);
    for (int key = 0; key < 50; key++) {
      leader.applyText("put k" + key + " " + String.valueOf(key).repeat(VALUE_BYTES));
    }
    leader.snapshot();
    byte[] state = leader.state();
    ValueNode follower = ValueNode.fresh(FormatVersion.FIRST, ValueNode.OPTIONS);

    follower.receive(leader.send(1_000));
    follower.pass();

    for (ValueNode holder : List.of(leader, follower)) {
      assertThat(SnapshotFile.isCheckpoint(holder.disk, holder.files("snapshot-").getLast()))
          .isTrue();
      ValueNode again = restarted(holder);
      assertThat(again.space().hasRevisions()).isFalse();
      assertThat(again.get("k7").value()).isEqualTo(Bytes.of("7".repeat(VALUE_BYTES)));
      assertThat(again.state()).isEqualTo(state);
    }
  }

  @Test
  void largeStateIsDiscardedBeforeASnapshotIsLoaded() {
    fill(node, 50, 100);
    node.snapshot();
    ValueNode follower = ValueNode.fresh(FormatVersion.NEWEST, ValueNode.SMALL_HEAP);
    fill(follower, 10, 100);

    follower.receive(node.send(1_000));
    follower.disk.limit(follower.disk.used());
    follower.work();
    assertThat(follower.keys.heapBytes()).isZero();
    assertThat(follower.applier.isWaiting()).isTrue();
    assertThat(follower.snapshots.received().lacksRoom()).isTrue();

    follower.disk.limit(Long.MAX_VALUE);
    follower.pass();
    assertThat(follower.applier.isWaiting()).isFalse();
    assertThat(follower.state()).isEqualTo(node.state());
  }

  @Test
  void snapshotWhoseValuesNeverFitIsAbandonedForALaterOne() {
    fill(node, 50, 100);
    node.snapshot();
    ValueNode follower = ValueNode.fresh(FormatVersion.NEWEST, ValueNode.SNAPSHOT_TOO_LONG);
    fill(follower, 10, 100);
    follower.receive(node.send(1_000));
    follower.disk.limit(follower.disk.used());
    follower.work();
    ReceivedStates received = follower.snapshots.received();

    follower.pass();
    assertThat(received.abandonStateIfDue(follower.applier)).isNull();
    IntStream.range(0, 40).forEach(_ -> follower.pass());

    assertThat(received.abandonStateIfDue(follower.applier)).isEqualTo(new Input.StateLost(false));
    follower.disk.limit(Long.MAX_VALUE);
    node.put("later", 1);
    node.snapshot();
    follower.receive(node.send(1_000));
    follower.pass();
    assertThat(follower.state()).isEqualTo(node.state());
  }

  @Test
  void startOnAFullDiskRemovesTheStateThatAReceivedSnapshotReplaces() {
    ValueNode follower = followerThatMissedOverwrites(ValueNode.SMALL_HEAP);
    follower.receive(node.send(1_000));
    follower.disk.crash();
    follower.disk.limit(follower.disk.used());

    assertThat(new ValueNode(follower.disk, ValueNode.SMALL_HEAP).state()).isEqualTo(node.state());
  }

  @Test
  void snapshotThatAwaitsItsLoadOutlastsNewerOnes() {
    ValueNode follower = followerThatMissedOverwrites(ValueNode.SMALL_HEAP);
    byte[] installed = node.state();
    follower.receive(node.send(1_000));
    List<Message.WithChunk> late = new ArrayList<>();
    for (int newer = 0; newer < 2; newer++) {
      node.put("later", newer);
      node.snapshot();
      late.addAll(node.send(1_000));
    }

    follower.snapshots.carryOut(new SnapshotWork(null, 0, List.of(), late, SnapshotWork.Need.NONE));
    follower.pass();

    assertThat(follower.state()).isEqualTo(installed);
  }

  static List<ValueOptions> discardingOptions() {
    return List.of(ValueNode.SMALL_HEAP, ValueNode.SNAPSHOT_TOO_LONG);
  }

  @ParameterizedTest
  @MethodSource("discardingOptions")
  void valuesOfADiscardedStateMakeRoomForThoseOfTheSnapshot(ValueOptions options) {
    ValueNode follower = followerThatMissedOverwrites(options);
    long oldBytes = follower.valueBytes();

    follower.receive(node.send(1_000));
    assertThat(follower.valueBytes()).as("nothing is copied yet").isEqualTo(oldBytes);
    follower.disk.limit(follower.disk.used());
    follower.work();
    follower.pass();

    assertThat(follower.applier.isWaiting()).isFalse();
    assertThat(follower.state()).isEqualTo(node.state());
    follower.disk.limit(Long.MAX_VALUE);
    assertThat(restarted(follower).state()).isEqualTo(node.state());
  }

  @Test
  void readerOfADiscardedStateKeepsItsValues() {
    ValueNode follower = followerThatMissedOverwrites(ValueNode.SMALL_HEAP);
    try (var _ = follower.values.files().pin()) {
      KeyValue old = follower.get("key 2");

      follower.receive(node.send(1_000));
      follower.work();

      assertThat(old.value()).isEqualTo(ValueNode.value(102));
    }
  }

  /// Afterwards `node` has a newer and smaller snapshot than the follower.
  private ValueNode followerThatMissedOverwrites(ValueOptions options) {
    ValueNode follower = ValueNode.fresh(FormatVersion.NEWEST, options);
    fill(follower, 80, 100);
    follower.snapshot();
    fill(node, 50, 100);
    fill(node, 50, 200);
    node.compact();
    node.snapshot();
    return follower;
  }

  @Test
  void commandThatNeedsACorruptValueWaitsForItsRepair() throws IOException {
    fill(node, 5, 100);
    node.corrupt(ValueNode.value(102));
    KeyValue pair = node.get("key 2");
    KeyRange key = KeyRange.key(pair.key());
    var isOld =
        new Request.Compare(
            key, Request.Target.VALUE, Request.Relation.EQUAL, 0, ValueNode.value(102));
    Request.Put put = Request.Put.of(pair.key(), Bytes.of("new"));

    node.apply(new Request.Txn(List.of(isOld), List.of(put), List.of()));
    assertThat(node.keys.needsCorruptValue()).isTrue();
    assertThatThrownBy(pair::value).isInstanceOf(UnreadableValueException.class);
    assertThat(node.values.corrupt().in(node::space).pairs()).containsExactly(pair);
    assertThat(node.values.corrupt().repair(pair, ValueNode.value(103).shared())).isFalse();

    assertThat(node.values.corrupt().repair(pair, ValueNode.value(102).shared())).isTrue();
    node.applier.apply(List.of());
    node.work();
    node.applier.apply(List.of());

    assertThat(node.get("key 2").value()).isEqualTo(Bytes.of("new"));
  }

  @Test
  void readIntoABufferVerifiesTheValue() {
    fill(node, 5, 100);
    node.corrupt(ValueNode.value(102));
    ByteBuffer target = ByteBuffer.allocateDirect(1_000);

    node.get("key 1").largeValue().readInto(target);
    assertThatThrownBy(() -> node.get("key 2").largeValue().readInto(target))
        .isInstanceOf(UnreadableValueException.class);

    assertThat(target.flip()).isEqualTo(ByteBuffer.wrap(ValueNode.value(101).shared()));
    assertThat(node.values.corrupt().count()).isEqualTo(1);
  }

  @Test
  void corruptValueIsFoundAfterAStartAndIsNeverSent() {
    fill(node, 5, 100);
    node.snapshot();
    node.corrupt(ValueNode.value(102));
    ValueNode started = restarted(node);

    started.pass();

    assertThat(started.values.corrupt().in(started::space).pairs())
        .containsExactly(started.get("key 2"));
    assertThat(started.lines)
        .containsExactly("disk/values-00000001, byte 240: the checksum of a value does not match");
    assertThat(started.send(1_000)).isEmpty();
  }

  @Test
  void oneCorruptValueRevealsTheOthersOfItsFile() {
    fill(node, 5, 100);
    node.disk.rot("values-00000001", new byte[0]);
    assertThatThrownBy(node.get("key 2")::value).isInstanceOf(UnreadableValueException.class);

    node.values.corrupt().checkNeighbours(node.space());

    assertThat(node.values.corrupt().in(node::space).pairs()).hasSize(5);
    assertThat(node.values.corrupt().takeAwaited(node.values.corrupt().in(node::space).pairs()))
        .as("only the value that was read comes first")
        .hasSize(1);
  }

  @Test
  void corruptValueIsFoundByAVerificationOfTheDirectory() throws IOException {
    fill(node, 5, 100);
    node.snapshot();
    assertThat(Verification.of(node.disk, false).findings()).isEmpty();

    node.corrupt(ValueNode.value(102));

    assertThat(Verification.of(node.disk, false).findings())
        .singleElement()
        .asString()
        .startsWith("disk/values-00000001, byte 240: the checksum of a value does not match");
    assertThat(Verification.of(node.disk, false).snapshotIndex()).isEqualTo(node.index());
  }

  /// Any read of a value by the loop would fail.
  @Test
  void loopReadsNoValueForAnyRequest() {
    fill(node, 5, 100);
    KeyRange one = KeyRange.key(Bytes.of("key 1"));
    KeyRange all = KeyRange.prefix(Bytes.of("key"));
    var compare =
        new Request.Compare(all, Request.Target.VALUE, Request.Relation.LESS, 0, Bytes.of("x"));
    Request.Txn inner = new Request.Txn(List.of(compare), List.of(), List.of());
    for (Request request :
        List.of(
            new Request.Txn(List.of(), List.of(inner), List.of()),
            new Request.Txn(List.of(), List.of(Request.Range.of(one).at(4)), List.of()),
            new Request.Txn(List.of(), List.of(Request.Range.of(all)), List.of()),
            new Request.Put(one.start(), Bytes.EMPTY, 0, true, true, false),
            new Request.DeleteRange(one, true),
            new Request.DeleteRange(all, true))) {
      long before = node.index();
      node.hand(request);
      assertThat(node.index()).as("%s", request).isEqualTo(before);

      node.work();
      List<String> files = node.files("values-");
      List<byte[]> contents = files.stream().map(node.disk::contents).toList();
      files.forEach(name -> node.disk.rot(name, new byte[0]));
      node.applier.apply(List.of());
      assertThat(node.index()).as("%s", request).isEqualTo(before + 1);
      IntStream.range(0, files.size())
          .forEach(at -> node.disk.rot(files.get(at), contents.get(at)));
    }
  }
}
