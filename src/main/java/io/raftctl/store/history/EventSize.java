package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;

/// The computed sizes of an event, which are the same on all nodes.
public final class EventSize {
  /// The estimated memory of an event without the previous key and value. It is part of the
  /// replicated state machine.
  private static final long EVENT_BYTES = 512;

  /// The same for [#heapBytes], with the event's share of the old trees.
  private static final long EVENT_HEAP_BYTES = 250;

  private EventSize() {}

  /// The size that counts towards the limit of the history, and towards the quota.
  public static long bytes(KeyChange event) {
    KeyValue old = event.previous();
    return EVENT_BYTES + (old == null ? 0 : old.length());
  }

  /// The size in the heap until the event is sealed.
  public static long heapBytes(KeyChange event) {
    KeyValue old = event.previous();
    if (old == null) {
      return EVENT_HEAP_BYTES;
    }
    return EVENT_HEAP_BYTES
        + (old.valueLength() <= LargeValue.SMALL_BYTES_MAX ? old.length() : old.heapLength());
  }
}
