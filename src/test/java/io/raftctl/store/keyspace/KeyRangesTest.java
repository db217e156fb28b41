package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyRangesTest {
  @Test
  void unionContainsTheKeysOfItsBoundedRanges() {
    RandomRequests random = new RandomRequests(1);
    for (int round = 0; round < 2_000; round++) {
      KeyRanges union = new KeyRanges();
      List<KeyRange> added = new ArrayList<>();
      for (int count = 0; count < round % 6; count++) {
        KeyRange range = random.keys();
        added.add(range);
        KeyRanges other = new KeyRanges();
        other.add(range);
        union.addAll(other);
      }
      for (int count = 0; count < 10; count++) {
        Bytes key = random.keys().start();
        boolean expected =
            added.stream().anyMatch(range -> !range.isUnbounded() && range.contains(key));
        assertThat(union.contains(key)).as("%s in %s", key, added).isEqualTo(expected);
      }
    }
  }
}
