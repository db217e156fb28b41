package io.raftctl.store.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The tree against a sorted map, with keys that share long prefixes and end in zero bytes.
class KeyTreeTest {
  private static final byte[] ALPHABET = {0, 1, 'a', 0x7f, (byte) 0x80, (byte) 0xff};
  private static final List<String> PREFIXES =
      List.of("", "k", "/registry/pods/default/", "/registry/pods/kube-system/");

  private static Bytes key(RandomGenerator random) {
    Bytes key = Bytes.of(PREFIXES.get(random.nextInt(PREFIXES.size())));
    for (int left = random.nextInt(12); left > 0; left--) {
      key = key.with(ALPHABET[random.nextInt(left > 4 ? 2 : ALPHABET.length)]);
    }
    return key;
  }

  private static KeyRange range(RandomGenerator random) {
    return switch (random.nextInt(4)) {
      case 0 -> KeyRange.key(key(random));
      case 1 -> KeyRange.from(key(random));
      case 2 -> KeyRange.prefix(key(random));
      default -> new KeyRange(key(random), key(random));
    };
  }

  /// The tree grows to three levels, and then loses all its keys. Now and then it is built anew.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyVersionAgreesWithASortedMap(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    TreeMap<Bytes, KeyValue> model = new TreeMap<>();
    Map<KeyTree, List<KeyValue>> versions = new LinkedHashMap<>();
    KeyTree tree = KeyTree.EMPTY;
    int sizeMax = 0;
    for (int step = 1; step < 12_000 || !model.isEmpty(); step++) {
      Bytes key = key(random);
      if (random.nextInt(10) < (step < 12_000 ? 8 : 1)) {
        KeyValue pair = KeyValue.put(null, key, Bytes.EMPTY, step, 0);
        model.put(key, pair);
        tree = tree.with(pair);
      } else {
        key = random.nextBoolean() ? key : Objects.requireNonNullElse(model.floorKey(key), key);
        model.remove(key);
        tree = tree.with(KeyValue.deleted(key, step));
      }
      var _ = tree.prefetch(List.of(key, key(random))); // It takes any key in any tree.
      assertThat(tree.get(key)).isSameAs(model.get(key));
      assertThat(tree.size()).isEqualTo(model.size());
      sizeMax = Math.max(sizeMax, tree.size());
      if (step % 1000 == 20) {
        tree = KeyTree.ofSorted(List.copyOf(model.values()));
      }
      if (step % 100 == 0) {
        KeyRange range = range(random);
        List<KeyValue> expected =
            model.values().stream().filter(it -> range.contains(it.key())).toList();
        assertThat(List.copyOf(tree.in(range))).isEqualTo(expected);
        assertThat(tree.in(range).size()).isEqualTo(expected.size());
        versions.put(tree, List.copyOf(model.values()));
      }
    }

    assertThat(sizeMax).isGreaterThan(KeyTree.SLOTS_MAX * KeyTree.SLOTS_MAX);
    versions.forEach(
        (old, pairs) -> assertThat(List.copyOf(old.in(KeyRange.ALL))).isEqualTo(pairs));
  }

  @Test
  void prefetchFindsKeysThatDifferOnlyAfterTheirHeads() {
    KeyIndex root =
        KeyIndex.of(
            Stream.of("a", "registry/1", "registry/3", "registry/5")
                .map(key -> Bytes.of(key).shared())
                .toArray(byte[][]::new));
    assertThat(root.guess(Bytes.of("registry/2"))).isEqualTo(1);
  }
}
