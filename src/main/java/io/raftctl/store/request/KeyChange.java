package io.raftctl.store.request;

import org.jspecify.annotations.Nullable;

/// A change of one key.
///
/// @param pair the key after the change; see [KeyValue#isDeletion]
/// @param previous the key at the previous revision; null if it did not exist
public record KeyChange(KeyValue pair, @Nullable KeyValue previous) {
  public long revision() {
    return pair.modRevision();
  }

  /// Whether one of the two values is outside the heap.
  public boolean hasLargeValue() {
    return pair.isLarge() || (previous != null && previous.isLarge());
  }
}
