package io.raftctl.service.store.watch;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Finds the watches of a key among many thousands.
///
/// Nearly all clients watch single keys or prefixes. Both are found by a hash, so the time does not
/// depend on the number of watches. Other ranges are compared one by one. Not safe for use by
/// several threads.
final class WatchedRanges<W> {
  private final Map<KeyRange, Set<W>> all = new LinkedHashMap<>();

  /// The number of watched prefixes by their length in bytes.
  private final TreeMap<Integer, Integer> prefixLengths = new TreeMap<>();

  /// The watched ranges that are neither keys nor prefixes.
  private final Set<KeyRange> others = new LinkedHashSet<>();

  private int size;

  int size() {
    return size;
  }

  boolean isEmpty() {
    return all.isEmpty();
  }

  void add(KeyRange keys, W watch) {
    Set<W> same = all.get(keys);
    if (same == null) {
      same = new LinkedHashSet<>();
      all.put(keys, same);
      if (isPrefix(keys)) {
        prefixLengths.merge(keys.start().length(), 1, Integer::sum);
      } else if (!keys.isSingleKey()) {
        others.add(keys);
      }
    }
    size += same.add(watch) ? 1 : 0;
  }

  void remove(KeyRange keys, W watch) {
    Set<W> same = all.get(keys);
    if (same == null || !same.remove(watch)) {
      return;
    }
    size--;
    if (!same.isEmpty()) {
      return;
    }
    all.remove(keys);
    if (isPrefix(keys)) {
      prefixLengths.computeIfPresent(
          keys.start().length(), (_, count) -> count == 1 ? null : count - 1);
    } else {
      others.remove(keys);
    }
  }

  private static boolean isPrefix(KeyRange keys) {
    return !keys.isSingleKey() && keys.equals(KeyRange.prefix(keys.start()));
  }

  /// Calls `action` with each watch whose range contains the key.
  void forEach(Bytes key, Consumer<? super W> action) {
    forEach(KeyRange.key(key), action);
    byte[] bytes = key.shared();
    for (int length : prefixLengths.headMap(bytes.length, true).keySet()) {
      forEach(KeyRange.prefix(Bytes.wrap(Arrays.copyOf(bytes, length))), action);
    }
    for (KeyRange range : others) {
      if (range.contains(key)) {
        forEach(range, action);
      }
    }
  }

  private void forEach(KeyRange keys, Consumer<? super W> action) {
    all.getOrDefault(keys, Set.of()).forEach(action);
  }

  void forEach(Consumer<? super W> action) {
    all.values().forEach(same -> same.forEach(action));
  }
}
