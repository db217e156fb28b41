package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.node.values.CorruptValues;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Old small values in the value files of a node.
class HistoryPackerTest {
  private static final Bytes KEY = Bytes.of("k");
  private static final int VALUE_BYTES = 8;

  /// Ten chunks, and one event of the next one.
  private static final int PUTS = 641;

  private final ValueNode node = ValueNode.fresh();

  private static Bytes valueAt(long revision) {
    return Bytes.of("v%07d".formatted(revision));
  }

  private static KeyValue pairAt(ValueNode node, long revision) {
    return Objects.requireNonNull(node.space().writtenAt(KEY, revision));
  }

  @BeforeEach
  void writeHistory() {
    for (int i = 0; i < PUTS; i++) {
      node.apply(Request.Put.of(KEY, valueAt(node.space().revision() + 1)));
    }
  }

  @Test
  void onlyReplacedValuesLeaveTheHeap() {
    byte[] before = node.state();
    node.pass();
    assertThat(pairAt(node, 2).isLarge()).isTrue();
    assertThat(node.get("k").isLarge()).isFalse();
    assertThat(node.valueBytes())
        .isEqualTo((PUTS - 2L) * VALUE_BYTES)
        .isEqualTo(node.space().largeBytes());
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void restartKeepsTheValuesInTheirFiles() {
    node.pass();
    node.snapshot();
    byte[] before = node.state();
    long valueBytes = node.valueBytes();
    node.disk.crash();

    ValueNode restarted = new ValueNode(node.disk, ValueNode.OPTIONS);
    restarted.pass();
    assertThat(restarted.state()).isEqualTo(before);
    assertThat(restarted.valueBytes()).isEqualTo(valueBytes);
    assertThat(restarted.get("k").isLarge()).isFalse();
    assertThat(restarted.space().heapBytes()).isEqualTo(node.space().heapBytes());
  }

  @Test
  void defragFreesTheCompactedPartOfABlock() {
    node.pass();
    node.apply(new Request.Compact(600));
    byte[] before = node.state();
    assertThat(node.defragment()).isCompleted();
    assertThat(node.valueBytes()).isEqualTo((PUTS - 599L) * VALUE_BYTES);
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void snapshotWaitsUntilTheValuesAreInTheState() {
    byte[] before = node.state();
    node.snapshots.saver().applied(0, () -> false, node.applier::state);
    node.snapshot();
    assertThat(node.store.valueFiles()).isNotEmpty();
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void valuesStayInTheHeapWhileTheDiskIsFull() {
    byte[] before = node.state();
    node.disk.limit(node.disk.used() + 1_500);
    node.pass();
    assertThat(pairAt(node, 2).isLarge()).isFalse();

    node.disk.limit(Long.MAX_VALUE);
    IntStream.range(0, 21).forEach(_ -> node.pass());
    assertThat(pairAt(node, 2).isLarge()).isTrue();
    assertThat(node.state()).isEqualTo(before);
  }

  @Test
  void corruptValueIsRepairedInPlace() throws IOException {
    node.pass();
    node.corrupt(valueAt(100));
    assertThatThrownBy(pairAt(node, 100)::value).isInstanceOf(UnreadableValueException.class);

    List<KeyValue> corrupt = node.values.corrupt().in(node::space);
    assertThat(corrupt).extracting(KeyValue::modRevision).containsExactly(100L);
    assertThat(node.values.corrupt().repair(corrupt.getFirst(), valueAt(100).shared())).isTrue();
    assertThat(pairAt(node, 100).value()).isEqualTo(valueAt(100));
  }

  /// A lock's transaction reads a range, and must not wait for another thread because of that.
  @Test
  void rangesOfCurrentKeysNeedNoFile() {
    node.pass();
    Request.Range range = Request.Range.of(KeyRange.prefix(KEY));
    assertThat(node.space().mayReadLargeValues(range)).isFalse();
    assertThat(node.space().mayReadLargeValues(range.at(2))).isTrue();
  }

  @Test
  void currentValueIsRepairedBeforeMostOldOnes() {
    node.pass();
    node.put("large", 1);
    node.pass();
    node.files("values-").forEach(name -> node.disk.rot(name, new byte[0]));
    assertThatThrownBy(pairAt(node, 100)::value).isInstanceOf(UnreadableValueException.class);
    assertThatThrownBy(node.get("large")::value).isInstanceOf(UnreadableValueException.class);

    CorruptValues corrupt = node.values.corrupt();
    corrupt.checkNeighbours(node.space(), 10);
    assertThat(corrupt.count()).isEqualTo(10);
    assertThat(corrupt.mostUrgent(corrupt.in(node::space), 1))
        .extracting(KeyValue::modRevision)
        .containsExactly(100L, node.space().revision(), 2L);
    corrupt.checkNeighbours(node.space(), 20);
    assertThat(corrupt.count()).isEqualTo(20);
  }
}
