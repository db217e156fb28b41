package io.raftctl.node.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.storage.offline.Survivor;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The checkpoint has the keys `a` and `b`, and the value of `b` is corrupt.
class SalvagedStateTest {
  private static final KeyRange LOST = KeyRange.key(Bytes.of("b"));
  private static final Request OVERWRITE = Request.Put.of(LOST.start(), Bytes.of("new"));

  private final ValueNode node = ValueNode.fresh();

  private record Recovered(
      Map<String, Bytes> values, Set<Bytes> lostKeys, boolean losesHistory, List<Long> uncertain) {}

  SalvagedStateTest() {
    node.put("a", 1);
    node.put("b", 2);
    node.snapshot();
    node.corrupt(ValueNode.value(2));
  }

  @Test
  void onlyTheCorruptKeyIsLost() throws IOException {
    assertThat(recover())
        .isEqualTo(
            new Recovered(Map.of("a", ValueNode.value(1)), Set.of(LOST.start()), true, List.of()));
  }

  @Test
  void comparisonWithTheSameValueRestoresIt() throws IOException {
    Recovered recovered = recover(compare(LOST, Request.Relation.EQUAL, 2));

    assertThat(recovered.values).containsEntry("b", ValueNode.value(2)).containsKey("success");
    assertThat(recovered.losesHistory).isFalse();
    assertThat(recovered.uncertain).isEmpty();
  }

  @Test
  void comparisonWithAnotherValueFails() throws IOException {
    Recovered recovered = recover(compare(LOST, Request.Relation.EQUAL, 3));

    assertThat(recovered.values).containsOnlyKeys("a");
    assertThat(recovered.uncertain).isEmpty();
  }

  @Test
  void comparisonByOrderIsReportedEvenIfNothingElseIsLost() throws IOException {
    Request.Txn ordered = compare(LOST, Request.Relation.GREATER, 1);
    Request nested = new Request.Txn(List.of(), List.of(ordered), List.of());
    Request compaction = new Request.Compact(node.space().revision() + 2);

    Recovered recovered = recover(ordered, nested, OVERWRITE, OVERWRITE, compaction, ordered);

    assertThat(recovered.losesHistory).isFalse();
    assertThat(recovered.uncertain).containsExactly(node.index() + 1, node.index() + 2);
  }

  @Test
  void comparisonOfARangeIsReported() throws IOException {
    assertThat(recover(compare(KeyRange.ALL, Request.Relation.NOT_EQUAL, 2)).uncertain)
        .containsExactly(node.index() + 1);
  }

  private static Request.Txn compare(KeyRange keys, Request.Relation relation, int value) {
    return new Request.Txn(
        List.of(
            new Request.Compare(keys, Request.Target.VALUE, relation, 0, ValueNode.value(value))),
        List.of(Request.Put.of(Bytes.of("success"), Bytes.EMPTY)),
        List.of());
  }

  private Recovered recover(Request... log) throws IOException {
    node.writeLog(log);
    try (Survivor survivor = Survivor.open(node.disk, 0);
        SalvagedState salvaged = new SalvagedState(survivor)) {
      Map<String, Bytes> values = new TreeMap<>();
      KeySpace keys = (KeySpace) salvaged.state().state().machine();
      keys.pairs(KeyRange.ALL).forEach(pair -> values.put(pair.key().text(), pair.value()));
      return new Recovered(
          values, salvaged.lostKeys(), salvaged.losesHistory(), salvaged.uncertainEntries());
    }
  }
}
