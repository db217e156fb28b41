package io.raftctl.lab.linearizability.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ConfigurationSetTest {
  @Test
  void eachConfigurationIsAddedOnce() {
    SplittableRandom random = new SplittableRandom(5);
    ConfigurationSet set = new ConfigurationSet(1 << 24);
    Set<List<Long>> twin = new HashSet<>();
    for (int i = 0; i < 100_000; i++) {
      // Some are longer than a chunk.
      int length = random.nextInt(5_000) == 0 ? 20_000 : random.nextInt(6);
      long[] words = new long[length + 1];
      List<Long> boxed = new ArrayList<>();
      for (int word = 0; word < length; word++) {
        words[word] = random.nextInt(8);
        boxed.add(words[word]);
      }
      words[length] = random.nextLong(); // Beyond the length.
      assertThat(set.add(words, length)).isEqualTo(twin.add(boxed));
      assertThat(set.size()).isEqualTo(twin.size());
    }
    assertThat(twin).hasSizeGreaterThan(10_000);
  }

  @Test
  void limitIsReported() {
    ConfigurationSet set = new ConfigurationSet(50_000);
    int added = 0;
    while (!set.isFull()) {
      assertThat(set.add(new long[] {added++}, 1)).isTrue();
    }
    assertThat(added).isBetween(1_000, 50_000);
  }
}
