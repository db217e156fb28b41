package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes the pages of a [BlockIndex]. A **row** is the index of an event in its block.
final class IndexEncoder {
  private final long start;
  private final KeyFilter filter;

  /// Copies of the keys, which lie close together in the processor's cache while they are sorted.
  private final PageBuffer keys = new PageBuffer();

  private final PageBuffer entries = new PageBuffer();

  /// The rows in the order of their keys.
  private final int[] sorted;

  // One element for each row. The offsets have one more, for the end of the last row.
  private final int[] keyOffsets;
  private final int[] entryOffsets;
  private final long[] revisions;

  /// The largest number if there is no previous pair.
  private final long[] previousRevisions;

  private final BitSet deletions = new BitSet();

  /// The events whose key the same revision has changed again.
  private final BitSet overwritten = new BitSet();

  /// Sorts the events.
  IndexEncoder(long start, List<KeyChange> events) {
    this.start = start;
    int rows = events.size();
    filter = new KeyFilter(rows);
    keyOffsets = new int[rows + 1];
    entryOffsets = new int[rows + 1];
    revisions = new long[rows];
    previousRevisions = new long[rows];
    for (int row = 0; row < rows; row++) {
      addKey(row, events.get(row).pair());
    }
    KeyOrder order = new KeyOrder(keys.array(), keyOffsets);
    sorted = order.sorted();
    for (int at = 1; at < rows; at++) {
      int row = sorted[at - 1];
      overwritten.set(
          row, revisions[sorted[at]] == revisions[row] && order.compare(sorted[at], row) == 0);
    }
  }

  private void addKey(int row, KeyValue pair) {
    keys.put(pair.key().shared());
    keyOffsets[row + 1] = keys.length();
    filter.add(pair.key());
    revisions[row] = pair.modRevision();
    deletions.set(row, pair.isDeletion());
  }

  /// The row at a position in the order of the keys.
  int rowAt(int position) {
    return sorted[position];
  }

  boolean isOverwritten(int row) {
    return overwritten.get(row);
  }

  KeyFilter filter() {
    return filter;
  }

  /// Adds the entry of the next row.
  ///
  /// @param rest the fields after `length of the rest` ([IndexEntries])
  void add(int row, @Nullable KeyValue previous, PageBuffer rest) {
    int keyLength = keyOffsets[row + 1] - keyOffsets[row];
    int flags =
        (deletions.get(row) ? IndexEntries.DELETION : 0)
            | (overwritten.get(row) ? IndexEntries.OVERWRITTEN : 0);
    entries.putNumber(keyLength);
    entries.put(keys.array(), keyOffsets[row], keyLength);
    entries.putNumber(IndexEntries.FLAGS * (revisions[row] - start) + flags);
    entries.putWithLength(rest);
    entryOffsets[row + 1] = entries.length();
    previousRevisions[row] = previous == null ? Long.MAX_VALUE : previous.modRevision();
  }

  List<BlockIndex.Page> finish(PartWriter parts, int pageEvents) throws IOException {
    List<BlockIndex.Page> pages = new ArrayList<>();
    PageBuffer buffer = new PageBuffer();
    for (int from = 0; from < sorted.length; from += pageEvents) {
      pages.add(
          page(
              Arrays.copyOfRange(sorted, from, Math.min(sorted.length, from + pageEvents)),
              buffer,
              parts));
    }
    return List.copyOf(pages);
  }

  private BlockIndex.Page page(int[] rows, PageBuffer buffer, PartWriter parts) throws IOException {
    long oldest = Long.MAX_VALUE;
    int created = 0;
    int deleted = 0;
    for (int row : rows) {
      buffer.put(entries.array(), entryOffsets[row], entryOffsets[row + 1] - entryOffsets[row]);
      oldest = Math.min(oldest, previousRevisions[row]);
      boolean existed = previousRevisions[row] != Long.MAX_VALUE;
      if (!overwritten.get(row)) {
        created += !existed && !deletions.get(row) ? 1 : 0;
        deleted += existed && deletions.get(row) ? 1 : 0;
      }
    }
    int first = rows[0];
    Bytes firstKey =
        Bytes.wrap(Arrays.copyOfRange(keys.array(), keyOffsets[first], keyOffsets[first + 1]));
    return new BlockIndex.Page(
        firstKey, revisions[first], oldest, created, deleted, parts.add(buffer));
  }
}
