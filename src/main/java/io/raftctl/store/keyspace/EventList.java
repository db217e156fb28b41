package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/// An immutable list of events that can usually be extended without a copy.
///
/// An extension uses the array of the list if the elements after the end of the list are free. The
/// list itself does not change. Only one thread may extend lists; any thread may read them.
final class EventList extends AbstractList<KeyChange> implements RandomAccess {
  static final EventList EMPTY = new EventList(new KeyChange[0], 0);

  /// Elements from `size` on are null, or belong to an extension of this list.
  private final KeyChange[] events;

  private final int size;

  /// The keys of the events, once [#concerns] has needed them.
  private volatile @Nullable KeyIndex keys;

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

  /// Whether an event has a key of the range. The first call may sort the keys, so that all other
  /// watches that pass this list need one search.
  boolean concerns(KeyRange range) {
    if (size == 0 || range.contains(events[0].pair().key())) {
      return size > 0;
    }
    KeyIndex sorted = keys;
    if (sorted == null) {
      sorted =
          KeyIndex.of(
              stream()
                  .map(event -> event.pair().key())
                  .sorted()
                  .distinct()
                  .map(Bytes::shared)
                  .toArray(byte[][]::new));
      keys = sorted;
    }
    return sorted.hasKeyIn(range);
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
