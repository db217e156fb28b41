package io.raftctl.node.values;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.storage.NoRoomException;
import io.raftctl.store.keyspace.HistoryPacking;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/// The previous values of a block of the packed history. A small value is only a row in an array,
/// and gets an object while somebody uses it.
final class ValueTable implements HistoryPacking.StoredValues {
  private final ValueStore store;
  private final int rows;

  /// The large values, whose objects later revisions may share. Empty if there are none.
  private @Nullable LargeValue[] large = new LargeValue[0];

  /// Two numbers for each row, which share a cache line: the position of its small value, and then
  /// the checksum in the upper half and the length in the lower one. Empty if there are no small
  /// values.
  private AtomicLongArray places = new AtomicLongArray(0);

  private ValueTable(ValueStore store, int rows) {
    this.store = store;
    this.rows = rows;
  }

  /// Writes the values that are not in a file yet.
  static ValueTable of(List<KeyChange> events, ValueStore store, ValueBatch batch)
      throws NoRoomException {
    ValueTable table = new ValueTable(store, events.size());
    for (int row : inOrderOfWriting(events)) {
      table.add(row, Objects.requireNonNull(events.get(row).previous()), batch);
    }
    batch.write();
    return table;
  }

  /// The rows that have a previous pair, the oldest pair first. A watch reads values in that order.
  private static int[] inOrderOfWriting(List<KeyChange> events) {
    long[] sorted = new long[events.size()]; // The lower half of each number is the row.
    int count = 0;
    for (int row = 0; row < events.size(); row++) {
      KeyValue pair = events.get(row).previous();
      if (pair != null) {
        sorted[count++] = pair.modRevision() << Integer.SIZE | row;
      }
    }
    Arrays.sort(sorted, 0, count);
    int[] rows = new int[count];
    Arrays.setAll(rows, at -> (int) sorted[at]);
    return rows;
  }

  private void add(int row, KeyValue pair, ValueBatch batch) throws NoRoomException {
    int length = pair.valueLength();
    if (length > store.options().shortBytesMax() && length <= store.options().smallBytesMax()) {
      places = places.length() == 0 ? new AtomicLongArray(2 * rows) : places;
      Row value = new Row(row, length);
      if (pair.largeValue() instanceof DiskValue ofCheckpoint) {
        value.moveTo(ofCheckpoint.place());
      } else {
        batch.add(value, pair.value().shared());
      }
    } else if (pair.isLarge()) {
      large = large.length == 0 ? new LargeValue[rows] : large;
      large[row] = pair.largeValue();
    }
  }

  @Override
  public @Nullable LargeValue get(int row) {
    int length = places.length() == 0 ? 0 : (int) places.get(2 * row + 1);
    if (length > 0) {
      return new Row(row, length);
    }
    return large.length > 0 ? large[row] : null;
  }

  private final class Row extends DiskValue {
    private final int row;

    Row(int row, int length) {
      super(store, length);
      this.row = row;
    }

    @Override
    byte @Nullable [] unwritten() {
      return null;
    }

    @Override
    long position() {
      return places.get(2 * row);
    }

    @Override
    int checksum() {
      return (int) (places.get(2 * row + 1) >>> Integer.SIZE);
    }

    @Override
    void setPlace(long position, int checksum) {
      places.setPlain(2 * row + 1, (long) checksum << Integer.SIZE | length());
      places.set(2 * row, position);
    }
  }
}
