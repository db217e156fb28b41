package io.raftctl.store.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeySetTest {
  private static final List<Bytes> ENDS =
      Stream.of("a", "a\0", "aa", "b", "b\0", "c", "d").map(Bytes::of).toList();

  /// Each end, and the next key after it.
  private static final List<Bytes> KEYS =
      ENDS.stream().flatMap(it -> Stream.of(it, it.with(0))).toList();

  private final Random random = new Random(1);

  private KeyRange range() {
    int start = random.nextInt(ENDS.size());
    int end = start + random.nextInt(ENDS.size() - start + 1);
    if (end == ENDS.size()) {
      return KeyRange.from(ENDS.get(start));
    }
    return end == start
        ? KeyRange.key(ENDS.get(start))
        : new KeyRange(ENDS.get(start), ENDS.get(end));
  }

  @Test
  void coversWhatItsRangesContainTogether() {
    for (int round = 0; round < 5000; round++) {
      List<KeyRange> ranges =
          new ArrayList<>(Stream.generate(this::range).limit(random.nextInt(5)).toList());
      Predicate<Bytes> isInside = key -> ranges.stream().anyMatch(it -> it.contains(key));
      KeyRange asked = range();
      TreeSet<Bytes> some =
          new TreeSet<>(KEYS.stream().filter(_ -> random.nextInt(5) == 0).toList());

      int cut = random.nextInt(ranges.size() + 1);
      KeySet united =
          KeySet.union(
              List.of(
                  KeySet.of(ranges.subList(0, cut)),
                  KeySet.of(ranges.subList(cut, ranges.size()))));

      assertThat(united.covers(asked))
          .as("%s in %s", asked, ranges)
          .isEqualTo(KEYS.stream().filter(asked::contains).allMatch(isInside));
      assertThat(united.covers(some))
          .as("%s in %s", some, ranges)
          .isEqualTo(some.stream().allMatch(isInside));
    }
  }

  @Test
  void rangeOfEtcdFromTheZeroByteHasAllKeys() {
    assertThat(KeySet.of(List.of(KeyRange.from(Bytes.of("\0")))).isAll()).isTrue();
    assertThat(KeySet.of(List.of(KeyRange.from(Bytes.of("a")))).isAll()).isFalse();
  }
}
