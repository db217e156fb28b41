package io.raftctl.store.request;

import static org.assertj.core.api.Assertions.assertThat;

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
        boolean expected = added.stream().anyMatch(range -> range.contains(key));
        assertThat(union.contains(key)).as("%s in %s", key, added).isEqualTo(expected);
      }
    }
  }
}
