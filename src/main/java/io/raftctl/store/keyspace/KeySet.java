package io.raftctl.store.keyspace;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys that a client may read or write: an immutable union of ranges.
public final class KeySet {
  private static final Bytes LOWEST = Bytes.EMPTY.with(0);

  /// The check of a range follows so many parts of different sets before it uses [#merged].
  private static final int STEPS_MAX = 8;

  public static final KeySet ALL = of(List.of(KeyRange.ALL));
  public static final KeySet NONE = of(List.of());

  /// The sets that this one unites. Each has the first key of each of its parts, and the end after
  /// the last key; empty if the part has no end. The parts of one set do not touch.
  private final List<NavigableMap<Bytes, Bytes>> sets;

  private final boolean isAll;

  /// The same keys in one set; null until a check needs it. Several threads may compute it.
  private volatile @Nullable KeySet merged;

  private KeySet(List<NavigableMap<Bytes, Bytes>> sets) {
    this.sets = sets;
    this.isAll = covers(KeyRange.ALL);
  }

  public static KeySet of(Collection<KeyRange> ranges) {
    NavigableMap<Bytes, Bytes> parts = new TreeMap<>();
    ranges.stream()
        .sorted(Comparator.comparing(KeyRange::start))
        .forEach(range -> append(parts, range));
    return new KeySet(List.of(parts));
  }

  /// It does not copy the ranges of the sets.
  public static KeySet union(List<KeySet> all) {
    return new KeySet(all.stream().flatMap(set -> set.sets.stream()).toList());
  }

  private static void append(NavigableMap<Bytes, Bytes> parts, KeyRange range) {
    // Etcd has no empty key, so its ranges of all keys begin with the zero byte.
    Bytes start = range.start().equals(LOWEST) ? Bytes.EMPTY : range.start();
    append(parts, start, endOf(range));
  }

  private static void append(NavigableMap<Bytes, Bytes> parts, Bytes start, Bytes end) {
    Map.Entry<Bytes, Bytes> last = parts.lastEntry();
    if (last == null || !(last.getValue().isEmpty() || start.compareTo(last.getValue()) <= 0)) {
      parts.put(start, end);
    } else if (!reaches(last.getValue(), end)) {
      parts.put(last.getKey(), end);
    }
  }

  private static Bytes endOf(KeyRange range) {
    if (range.isUnbounded()) {
      return Bytes.EMPTY;
    }
    return range.isSingleKey() ? range.start().with(0) : range.end();
  }

  private static boolean reaches(Bytes end, Bytes other) {
    return end.isEmpty() || (!other.isEmpty() && other.compareTo(end) <= 0);
  }

  /// The end of a part with this key; null if the set lacks the key.
  private @Nullable Bytes endAfter(Bytes key) {
    for (NavigableMap<Bytes, Bytes> parts : sets) {
      Map.Entry<Bytes, Bytes> part = parts.floorEntry(key);
      if (part != null && (part.getValue().isEmpty() || key.compareTo(part.getValue()) < 0)) {
        return part.getValue();
      }
    }
    return null;
  }

  public boolean isAll() {
    return isAll;
  }

  public boolean covers(KeyRange range) {
    Bytes end = endAfter(range.start());
    int steps = 0;
    while (end != null && !range.isSingleKey() && !reaches(end, endOf(range))) {
      if (++steps > STEPS_MAX) {
        return merged().covers(range);
      }
      end = endAfter(end);
    }
    return end != null;
  }

  private KeySet merged() {
    KeySet result = merged;
    if (result == null) {
      NavigableMap<Bytes, Bytes> parts = new TreeMap<>();
      sets.stream()
          .flatMap(set -> set.entrySet().stream())
          .sorted(Map.Entry.comparingByKey())
          .forEach(part -> append(parts, part.getKey(), part.getValue()));
      result = new KeySet(List.of(parts));
      merged = result;
    }
    return result;
  }

  /// Takes one step for each part, however many keys there are.
  public boolean covers(NavigableSet<Bytes> keys) {
    for (Bytes key = keys.isEmpty() ? null : keys.first(); key != null; ) {
      Bytes end = endAfter(key);
      if (end == null) {
        return false;
      }
      key = end.isEmpty() ? null : keys.ceiling(end);
    }
    return true;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeySet that && sets.equals(that.sets);
  }

  @Override
  public int hashCode() {
    return sets.hashCode();
  }
}
