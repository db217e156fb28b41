package io.raftctl.store.keyspace;

import java.util.Map;
import java.util.TreeMap;

/// The union of key ranges. A transaction may have very many ranges, so a key is found without a
/// search through all of them.
final class KeyRanges {
  /// The first key of each part, and the end after its last key. The parts do not touch.
  private final TreeMap<Bytes, Bytes> parts = new TreeMap<>();

  /// Adds the keys from `start` up to `end`, without `end`.
  private void add(Bytes start, Bytes end) {
    if (start.compareTo(end) >= 0) {
      return;
    }
    Bytes first = start;
    Bytes last = end;
    for (Map.Entry<Bytes, Bytes> part = parts.floorEntry(last);
        part != null && part.getValue().compareTo(first) >= 0;
        part = parts.floorEntry(last)) {
      first = part.getKey().compareTo(first) < 0 ? part.getKey() : first;
      last = part.getValue().compareTo(last) > 0 ? part.getValue() : last;
      parts.remove(part.getKey());
    }
    parts.put(first, last);
  }

  /// Adds a range. Like etcd's check of transactions, it takes the zero byte, which stands for no
  /// end, as an ordinary end. So a range without an end adds nothing.
  void add(KeyRange range) {
    Bytes start = range.start();
    add(start, range.isSingleKey() ? start.with(0) : range.end());
  }

  void addAll(KeyRanges others) {
    others.parts.forEach(this::add);
  }

  boolean contains(Bytes key) {
    Map.Entry<Bytes, Bytes> part = parts.floorEntry(key);
    return part != null && key.compareTo(part.getValue()) < 0;
  }
}
