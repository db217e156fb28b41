package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The events of successive revisions in arrays, usually 8,192 of them. See [PackedHistory].
///
/// A **row** is the index of an event in the order of the revisions. A **position** is its index in
/// the order of the keys. If a transaction changes a key twice, only the last change has a
/// position.
final class EventBlock {
  /// Events are numbered across all blocks.
  private final long firstNumber;

  private final byte[][] keys;
  private final long firstRevision;
  private final long lastRevision;

  /// The revision minus the row. It is constant if each revision has one event.
  private final PackedLongs revisions;

  private final BitSet deletions = new BitSet();
  private final PreviousPairs previous;

  /// The new pairs of the rows without a position.
  private final SortedMap<Integer, KeyValue> overwritten = new TreeMap<>();

  private final int positions;
  private final PackedLongs rowsByKey;

  /// For each position, the creations minus the deletions before it.
  private final PackedLongs growth;

  /// No previous pair is older than this.
  private final long oldestRevision;

  private final long largeBytes;

  /// For each row, the distance to the next event of its key; 0 until that is packed. This is the
  /// only content that changes. It needs no lock, because a state ignores events beyond its own
  /// blocks.
  private final int[] successors;

  /// Keeps the compiler from removing reads whose only purpose is to fill the processor's cache.
  @SuppressWarnings("unused")
  private long prefetched;

  EventBlock(long firstNumber, List<KeyChange> events, HistoryPacking.StoredValues stored) {
    this.firstNumber = firstNumber;
    keys = new byte[events.size()][];
    revisions = new PackedLongs(addRows(events));
    firstRevision = events.getFirst().revision();
    lastRevision = events.getLast().revision();
    previous = new PreviousPairs(events, stored);
    oldestRevision = findOldestRevision();
    successors = new int[keys.length];
    long[] sorted = withoutOverwritten(KeyOrder.of(keys), events);
    positions = sorted.length;
    rowsByKey = new PackedLongs(sorted);
    growth = sumGrowth(sorted);
    largeBytes = sumLargeBytes(0);
  }

  /// Fills `keys` and `deletions`, and returns the content of `revisions`.
  private long[] addRows(List<KeyChange> events) {
    long[] differences = new long[keys.length];
    for (int row = 0; row < keys.length; row++) {
      KeyValue pair = events.get(row).pair();
      keys[row] = pair.key().shared();
      deletions.set(row, pair.isDeletion());
      differences[row] = pair.modRevision() - row;
    }
    return differences;
  }

  private long findOldestRevision() {
    long oldest = Long.MAX_VALUE;
    for (int row = 0; row < keys.length; row++) {
      oldest = Math.min(oldest, revision(row) - previous.age(row));
    }
    return oldest;
  }

  /// Returns the row for each position, and adds the other rows to `overwritten`.
  private long[] withoutOverwritten(int[] sorted, List<KeyChange> events) {
    long[] kept = new long[sorted.length];
    int count = 0;
    for (int at = 0; at < sorted.length; at++) {
      int row = sorted[at];
      if (at + 1 < sorted.length && isEvent(sorted[at + 1], keys[row], revision(row))) {
        overwritten.put(row, events.get(row).pair());
      } else {
        kept[count++] = row;
      }
    }
    return Arrays.copyOf(kept, count);
  }

  private PackedLongs sumGrowth(long[] sorted) {
    long[] sums = new long[sorted.length + 1];
    for (int position = 0; position < sorted.length; position++) {
      sums[position + 1] = sums[position] + growthOf((int) sorted[position]);
    }
    return new PackedLongs(sums);
  }

  private int growthOf(int row) {
    return (deletions.get(row) ? 0 : 1) - (previous.age(row) == 0 ? 0 : 1);
  }

  private boolean isEvent(int row, byte[] key, long revision) {
    return revision(row) == revision && Arrays.equals(keys[row], key);
  }

  long firstNumber() {
    return firstNumber;
  }

  /// The number after that of the last event.
  long endNumber() {
    return firstNumber + keys.length;
  }

  long lastRevision() {
    return lastRevision;
  }

  Bytes key(int row) {
    return Bytes.wrap(keys[row]);
  }

  long revision(int row) {
    return revisions.get(row) + row;
  }

  @Nullable KeyValue previous(int row) {
    return previous.get(row, key(row), revision(row));
  }

  /// The rows after one revision up to another one whose keys are wanted, and always the last row.
  int[] rowsOf(long after, long last, KeyRange wanted) {
    int first = rowAfter(after);
    int end = rowAfter(last);
    prefetchKeys(first, end);
    int[] rows = new int[end - first];
    int count = 0;
    for (int row = first; row < end; row++) {
      if (row == end - 1 || wanted.contains(key(row))) {
        rows[count++] = row;
      }
    }
    return Arrays.copyOf(rows, count);
  }

  private void prefetchKeys(int firstRow, int endRow) {
    long read = 0;
    for (int row = firstRow; row < endRow; row++) {
      read += keys[row].length;
    }
    prefetched = read;
  }

  /// Fetches what [#newPair] reads, so that the processor waits for many cache misses at once.
  void prefetchSuccessors(int[] rows, @Nullable EventBlock[] later) {
    long read = 0;
    for (int at = 0; at < rows.length; at++) {
      EventBlock block = later[at];
      read += block == null ? 0 : block.previous.prefetch(block.rowOf(successor(rows[at])));
    }
    prefetched = read;
  }

  /// The pair that a row has written; null if no packed event has replaced it.
  ///
  /// @param later the block with its [#successor]
  @Nullable KeyValue newPair(int row, @Nullable EventBlock later) {
    if (deletions.get(row)) {
      return KeyValue.deleted(key(row), revision(row));
    }
    if (!overwritten.isEmpty() && overwritten.containsKey(row)) {
      return overwritten.get(row);
    }
    return later == null
        ? null
        : later.previous.pair(later.rowOf(successor(row)), key(row), revision(row));
  }

  private int rowOf(long number) {
    return (int) (number - firstNumber);
  }

  /// The number of the next event of a row's key; the largest number if it is unknown.
  long successor(int row) {
    int distance = successors[row];
    return distance == 0 ? Long.MAX_VALUE : firstNumber + row + distance;
  }

  /// Records the number of the event that has replaced a pair, if this block has written the pair.
  void link(KeyValue pair, long successor) {
    long written = pair.modRevision();
    if (written >= firstRevision) {
      int last = rowAfter(written) - 1;
      boolean isOnlyEvent = last == 0 || revision(last - 1) < written;
      int row = isOnlyEvent ? last : rowAt(position(pair.key(), written));
      assert isEvent(row, pair.key().shared(), written)
          : "no event has written revision " + written;
      successors[row] = Math.toIntExact(successor - firstNumber - row);
    }
  }

  /// The first row after a revision.
  int rowAfter(long revision) {
    return revisions.isConstant()
        ? Math.clamp(revision + 1 - firstRevision, 0, keys.length)
        : BinarySearch.first(keys.length, row -> revision(row) > revision);
  }

  int rowAt(int position) {
    return (int) rowsByKey.get(position);
  }

  /// The first position of a key from a revision on, or else that of the next key.
  private int position(Bytes key, long revision) {
    return BinarySearch.first(
        positions,
        position -> {
          int row = rowAt(position);
          int order = Arrays.compareUnsigned(keys[row], key.shared());
          return order > 0 || (order == 0 && revision(row) >= revision);
        });
  }

  /// The row of a key's first event after a revision, or -1.
  int nextRowOf(Bytes key, long revision) {
    int position = position(key, revision + 1);
    return position < positions && key(rowAt(position)).equals(key) ? rowAt(position) : -1;
  }

  /// The first position of a range of several keys.
  int startOf(KeyRange range) {
    return position(range.start(), 0);
  }

  int endOf(KeyRange range) {
    return range.isUnbounded() ? positions : position(range.end(), 0);
  }

  /// False if no previous pair is as old as this revision.
  boolean mayHavePairsAt(long revision) {
    return oldestRevision <= revision;
  }

  /// Whether the previous pair of a row was current at a revision.
  boolean hasPairAt(int row, long revision) {
    long distance = revision(row) - revision;
    return distance > 0 && distance <= previous.age(row);
  }

  /// The creations minus the deletions after a revision, in a range of several keys.
  int growthAfter(long revision, KeyRange range) {
    if (growth.isConstant()) {
      return 0;
    }
    int start = startOf(range);
    int end = Math.max(start, endOf(range));
    return revision < firstRevision
        ? (int) (growth.get(end) - growth.get(start))
        : IntStream.range(start, end)
            .map(this::rowAt)
            .filter(row -> revision(row) > revision)
            .map(this::growthOf)
            .sum();
  }

  /// Passes on the large values that the events after a revision have replaced.
  void forEachLarge(long revision, KeyHistory.LargeVisitor visitor) {
    int first = rowAfter(revision);
    for (int next = first; next < keys.length; next++) {
      int row = next;
      LargeValue value = previous.largeValue(row);
      if (value != null) {
        visitor.visit(value, () -> Objects.requireNonNull(previous(row)));
      }
    }
    overwritten.tailMap(first).values().forEach(visitor::visitIfLarge);
  }

  /// The length of the previous values after a revision that are outside the heap.
  long largeBytes(long revision) {
    return revision < firstRevision ? largeBytes : sumLargeBytes(rowAfter(revision));
  }

  private long sumLargeBytes(int firstRow) {
    long bytes = 0;
    for (int row = firstRow; row < keys.length; row++) {
      LargeValue value = previous.largeValue(row);
      bytes += value == null ? 0 : value.length();
    }
    return bytes;
  }
}
