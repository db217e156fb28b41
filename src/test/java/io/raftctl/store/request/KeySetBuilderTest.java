package io.raftctl.store.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftctl.store.keyspace.RandomRequests;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeySetBuilderTest {
  @Test
  void unionContainsTheKeysOfItsRanges() {
    RandomRequests random = new RandomRequests(1);
    for (int round = 0; round < 2_000; round++) {
      KeySet.Builder union = new KeySet.Builder();
      List<KeyRange> added = new ArrayList<>();
      for (int count = 0; count < round % 6; count++) {
        KeyRange range = random.keys();
        added.add(range);
        KeySet.Builder other = new KeySet.Builder();
        other.add(range);
        union.addAll(other);
      }
      for (int count = 0; count < 10; count++) {
        Bytes key = random.keys().start();
        if (key.isEmpty()) {
          continue; // No request with this key is compared with ranges.
        }
        boolean expected = added.stream().anyMatch(range -> range.contains(key));
        assertThat(union.contains(key)).as("%s in %s", key, added).isEqualTo(expected);
      }
    }
  }

  /// As in etcd.
  @Test
  void transactionMayPutAKeyThatItDeletesOnlyByARangeWithoutAnEnd() throws Exception {
    RequestRules.check(deleteAndPut(new KeyRange(Bytes.of("a"), Bytes.EMPTY.with(0))));
    assertThatThrownBy(
            () -> RequestRules.check(deleteAndPut(new KeyRange(Bytes.of("a"), Bytes.of("c")))))
        .hasMessage("DUPLICATE_KEY");
  }

  private static Request deleteAndPut(KeyRange deleted) {
    Request.Put put = new Request.Put(Bytes.of("b"), Bytes.EMPTY, 0, false, false, false);
    return new Request.Txn(
        List.of(), List.of(new Request.DeleteRange(deleted, false), put), List.of());
  }
}
