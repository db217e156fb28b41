package io.raftctl.store.request;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// An immutable union of ranges, such as the keys that a client may read or write.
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

  /// A union that grows. It finds a key without a search through all ranges.
  static final class Builder {
    private final NavigableMap<Bytes, Bytes> parts = new TreeMap<>();

    void add(KeyRange range) {
      // Etcd has no empty key, so its ranges of all keys begin with the zero byte.
      add(range.start().equals(LOWEST) ? Bytes.EMPTY : range.start(), endOf(range));
    }

    void addAll(Builder others) {
      others.parts.forEach(this::add);
    }

    /// Adds a part in place of those that it touches.
    private void add(Bytes start, Bytes end) {
      if (!isBefore(start, end)) {
        return;
      }
      Bytes first = start;
      Bytes last = end;
      Map.Entry<Bytes, Bytes> before = parts.floorEntry(start);
      if (before != null
          && (before.getValue().isEmpty() || start.compareTo(before.getValue()) <= 0)) {
        first = before.getKey();
      }
      var touched =
          end.isEmpty() ? parts.tailMap(first, true) : parts.subMap(first, true, end, true);
      if (!touched.isEmpty() && !reaches(end, touched.lastEntry().getValue())) {
        last = touched.lastEntry().getValue();
      }
      touched.clear();
      parts.put(first, last);
    }

    boolean contains(Bytes key) {
      return endAfter(parts, key) != null;
    }
  }

  public static KeySet of(Collection<KeyRange> ranges) {
    Builder all = new Builder();
    ranges.forEach(all::add);
    return new KeySet(List.of(all.parts));
  }

  /// It does not copy the ranges of the sets.
  public static KeySet union(List<KeySet> all) {
    return new KeySet(all.stream().flatMap(set -> set.sets.stream()).toList());
  }

  private static boolean isBefore(Bytes key, Bytes end) {
    return end.isEmpty() || key.compareTo(end) < 0;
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
      Bytes end = endAfter(parts, key);
      if (end != null) {
        return end;
      }
    }
    return null;
  }

  private static @Nullable Bytes endAfter(NavigableMap<Bytes, Bytes> parts, Bytes key) {
    Map.Entry<Bytes, Bytes> part = parts.floorEntry(key);
    return part != null && isBefore(key, part.getValue()) ? part.getValue() : null;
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
      Builder all = new Builder();
      sets.forEach(parts -> parts.forEach(all::add));
      result = new KeySet(List.of(all.parts));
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
