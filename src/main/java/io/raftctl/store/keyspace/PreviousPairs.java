package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The pairs that some events have replaced, without their keys. There is an array for each field,
/// with a row for each event. It is immutable.
final class PreviousPairs {
  /// The event's revision minus that of the pair; 0 if the key did not exist.
  private final PackedLongs ages;

  /// The pair's revision minus that of the key's creation.
  private final PackedLongs keyAges;

  private final PackedLongs versions;
  private final PackedLongs leases;
  private final HistoryPacking.StoredValues stored;

  /// The values that `stored` lacks, one after another.
  private final byte[] shortValues;

  /// The start of each row in `shortValues`, and then the end of the last one.
  private final PackedLongs offsets;

  PreviousPairs(List<KeyChange> events, HistoryPacking.StoredValues stored) {
    this.stored = stored;
    Columns columns = new Columns(events.size());
    for (int row = 0; row < events.size(); row++) {
      columns.add(row, events.get(row), stored.get(row) != null);
    }
    ages = new PackedLongs(columns.ages);
    keyAges = new PackedLongs(columns.keyAges);
    versions = new PackedLongs(columns.versions);
    leases = new PackedLongs(columns.leases);
    shortValues = columns.values.toByteArray();
    offsets = new PackedLongs(columns.offsets);
  }

  /// The arrays before they are packed. One pass fills them, because old pairs are seldom in a
  /// cache.
  private static final class Columns {
    final long[] ages;
    final long[] keyAges;
    final long[] versions;
    final long[] leases;
    final long[] offsets;
    final ByteArrayOutputStream values = new ByteArrayOutputStream();

    Columns(int rows) {
      ages = new long[rows];
      keyAges = new long[rows];
      versions = new long[rows];
      leases = new long[rows];
      offsets = new long[rows + 1];
    }

    void add(int row, KeyChange event, boolean isStored) {
      KeyValue pair = event.previous();
      offsets[row + 1] = offsets[row];
      if (pair == null) {
        return;
      }
      ages[row] = event.revision() - pair.modRevision();
      keyAges[row] = pair.modRevision() - pair.createRevision();
      versions[row] = pair.version();
      leases[row] = pair.lease();
      if (!isStored) {
        values.writeBytes(pair.value().shared());
        offsets[row + 1] = values.size();
      }
    }
  }

  /// The number of revisions for which the pair was current.
  long age(int row) {
    return ages.get(row);
  }

  @Nullable LargeValue largeValue(int row) {
    return stored.get(row);
  }

  /// @param revision that of the event
  @Nullable KeyValue get(int row, Bytes key, long revision) {
    long written = revision - age(row);
    return written == revision ? null : pair(row, key, written);
  }

  /// See [KeyTree#prefetch].
  long prefetch(int row) {
    return keyAges.get(row) + versions.get(row) + (stored.get(row) == null ? 0 : 1);
  }

  /// @param written the pair's own revision
  KeyValue pair(int row, Bytes key, long written) {
    long created = written - keyAges.get(row);
    LargeValue large = stored.get(row);
    Bytes value = large == null ? shortValue(row) : Bytes.EMPTY;
    KeyValue pair = KeyValue.of(key, value, created, written, versions.get(row), leases.get(row));
    return large == null ? pair : pair.withValue(large);
  }

  private Bytes shortValue(int row) {
    return Bytes.wrap(
        Arrays.copyOfRange(shortValues, (int) offsets.get(row), (int) offsets.get(row + 1)));
  }
}
