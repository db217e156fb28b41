package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyValue;
import org.jspecify.annotations.Nullable;

/// The length of keys and values, or a change of it.
///
/// @param inHeap the part of `all` that is not in value files
record Lengths(long all, long inHeap) {
  static final Lengths NONE = new Lengths(0, 0);

  /// The lengths after a pair has replaced another one.
  Lengths with(KeyValue pair, @Nullable KeyValue old) {
    boolean exists = !pair.isDeletion();
    return new Lengths(
        all + (exists ? pair.length() : 0) - (old == null ? 0 : old.length()),
        inHeap + (exists ? pair.heapLength() : 0) - (old == null ? 0 : old.heapLength()));
  }
}
