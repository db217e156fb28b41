package io.raftctl.node.events;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;

/// The last events of a node. One thread adds events and never waits; any thread may read them.
final class EventRing {
  /// @param number the event's sequence number in the [NodeFeed], so that a reader notices missing
  ///   events. An [Event.Gap] has the number of the last event that it counts
  record Numbered(long number, Event event) {}

  private final AtomicReferenceArray<Numbered> slots;

  /// The number of events that were ever added.
  private volatile long added;

  EventRing(int size) {
    this.slots = new AtomicReferenceArray<>(size);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Only one thread writes `added`.
  void add(Numbered event) {
    slots.set((int) (added % slots.length()), event);
    added++;
  }

  /// The events with a number above this one that are still here, in their order.
  ///
  /// It reads backwards, because the oldest events may be replaced meanwhile.
  List<Numbered> after(long number) {
    List<Numbered> found = new ArrayList<>();
    long next = Long.MAX_VALUE;
    for (long at = added - 1; at >= 0; at--) {
      Numbered event = slots.get((int) (at % slots.length()));
      if (event.number <= number || event.number >= next) {
        break;
      }
      found.add(event);
      next = event.number;
    }
    return found.reversed();
  }
}
