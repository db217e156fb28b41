package io.raftctl.store.keyspace;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The keys that a client may read or write: an immutable union of ranges.
public final class KeySet {
  private static final Bytes LOWEST = Bytes.EMPTY.with(0);

  public static final KeySet ALL = of(List.of(KeyRange.ALL));
  public static final KeySet NONE = of(List.of());

  /// The first key of each part, and the end after its last key; empty if it has no end. The parts
  /// do not touch.
  private final TreeMap<Bytes, Bytes> parts = new TreeMap<>();

  private KeySet() {}

  public static KeySet of(Collection<KeyRange> ranges) {
    KeySet set = new KeySet();
    ranges.stream().sorted(Comparator.comparing(KeyRange::start)).forEach(set::append);
    return set;
  }

  private void append(KeyRange range) {
    // Etcd has no empty key, so its ranges of all keys begin with the zero byte.
    Bytes start = range.start().equals(LOWEST) ? Bytes.EMPTY : range.start();
    Bytes end = endOf(range);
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

  /// The end of the part with this key; null if the set lacks the key.
  private @Nullable Bytes endAfter(Bytes key) {
    Map.Entry<Bytes, Bytes> part = parts.floorEntry(key);
    return part != null && (part.getValue().isEmpty() || key.compareTo(part.getValue()) < 0)
        ? part.getValue()
        : null;
  }

  public boolean isAll() {
    return Bytes.EMPTY.equals(parts.get(Bytes.EMPTY));
  }

  public boolean covers(KeyRange range) {
    Bytes end = endAfter(range.start());
    return end != null && (range.isSingleKey() || reaches(end, endOf(range)));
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
    return other instanceof KeySet that && parts.equals(that.parts);
  }

  @Override
  public int hashCode() {
    return parts.hashCode();
  }
}
