package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeySet;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LargeKeySetTest {
  private static final int GAP = 19_900;

  /// Twenty roles whose ranges alternate and touch, with one gap.
  private final KeySet keys =
      KeySet.union(IntStream.range(0, 20).mapToObj(LargeKeySetTest::role).toList());

  private static KeySet role(int first) {
    return KeySet.of(
        IntStream.iterate(first, i -> i < 20_000, i -> i + 20)
            .filter(i -> i != GAP)
            .mapToObj(i -> range(i, i + 1))
            .toList());
  }

  private static KeyRange range(int start, int end) {
    return new KeyRange(Bytes.of("k" + (100_000 + start)), Bytes.of("k" + (100_000 + end)));
  }

  @Test
  void unionCoversARangeUnlessItHasAGap() {
    for (int length = 1; length < 30; length++) {
      assertThat(keys.covers(range(GAP - length, GAP))).isTrue();
      assertThat(keys.covers(range(GAP - length, GAP + 2))).isFalse();
      assertThat(keys.covers(range(20_000 - length, 20_000))).isTrue();
      assertThat(keys.covers(range(20_000 - length, 20_001))).isFalse();
    }
  }

  /// A walk through all parts takes tens of milliseconds for each check.
  @Test
  void checksOfALongRangeDoNotWalkThroughItsParts() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long start = threads.getCurrentThreadCpuTime();

    for (int i = 0; i < 1000; i++) {
      assertThat(keys.covers(range(i, GAP))).isTrue();
    }

    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - start))
        .isLessThan(Duration.ofSeconds(2));
  }
}
