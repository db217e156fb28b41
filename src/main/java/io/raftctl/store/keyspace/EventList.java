package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyChange;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/// An immutable list of events that can usually be extended without a copy.
///
/// An extension uses the array of the list if the elements after the end of the list are free. The
/// list itself does not change. Only one thread may extend lists; any thread may read them.
final class EventList extends AbstractList<KeyChange> implements RandomAccess {
  static final EventList EMPTY = new EventList(new KeyChange[0], 0);

  /// Elements from `size` on are null, or belong to an extension of this list.
  private final KeyChange[] events;

  private final int size;

  private EventList(KeyChange[] events, int size) {
    this.events = events;
    this.size = size;
  }

  EventList with(List<KeyChange> more) {
    if (more.isEmpty()) {
      return this;
    }
    int longer = size + more.size();
    boolean isFree = longer <= events.length && events[size] == null;
    KeyChange[] target = isFree ? events : Arrays.copyOf(events, Math.max(2 * size, longer + 7));
    if (!isFree) {
      Arrays.fill(target, size, target.length, null);
    }
    for (int i = 0; i < more.size(); i++) {
      target[size + i] = more.get(i);
    }
    return new EventList(target, longer);
  }

  @Override
  public KeyChange get(int index) {
    return events[Objects.checkIndex(index, size)];
  }

  @Override
  public int size() {
    return size;
  }
}
