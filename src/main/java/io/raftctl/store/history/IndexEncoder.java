package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Makes the pages of a [BlockIndex]. It sorts copies of the keys, which lie close together in the
/// processor's cache.
final class IndexEncoder {
  private final long start;
  private final PageBuffer entries = new PageBuffer();
  private int rows;

  // One element for each event, in the order of the revisions.
  private final int[] ends;
  private final int[] keyStarts;
  private final int[] keyEnds;
  private final long[] revisions;

  /// The largest number if there is no previous pair.
  private final long[] previousRevisions;

  private final BitSet deletions = new BitSet();

  /// The events whose key the same revision has changed again.
  private final BitSet overwritten = new BitSet();

  IndexEncoder(long start, int events) {
    this.start = start;
    ends = new int[events];
    keyStarts = new int[events];
    keyEnds = new int[events];
    revisions = new long[events];
    previousRevisions = new long[events];
  }

  /// @param previous the encoded previous pair
  void add(KeyChange event, PageBuffer previous) {
    byte[] key = event.pair().key().shared();
    boolean isDeletion = event.pair().isDeletion();
    entries.putNumber(key.length);
    keyStarts[rows] = entries.length();
    entries.put(key);
    keyEnds[rows] = entries.length();
    entries.putNumber(2 * (event.revision() - start) + (isDeletion ? 1 : 0));
    entries.putWithLength(previous);
    ends[rows] = entries.length();
    revisions[rows] = event.revision();
    previousRevisions[rows] =
        event.previous() == null ? Long.MAX_VALUE : event.previous().modRevision();
    deletions.set(rows++, isDeletion);
  }

  private int compare(int left, int right) {
    byte[] bytes = entries.array();
    return Arrays.compareUnsigned(
        bytes, keyStarts[left], keyEnds[left], bytes, keyStarts[right], keyEnds[right]);
  }

  List<BlockIndex.Page> finish(PartWriter parts, int pageEvents) throws IOException {
    int[] sorted = withoutOverwritten(KeyOrder.of(rows, this::compare));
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

  /// Valid after [#finish].
  boolean isOverwritten(int row) {
    return overwritten.get(row);
  }

  private int[] withoutOverwritten(int[] sorted) {
    int count = 0;
    for (int at = 0; at < sorted.length; at++) {
      int row = sorted[at];
      if (at + 1 < sorted.length
          && revisions[sorted[at + 1]] == revisions[row]
          && compare(sorted[at + 1], row) == 0) {
        overwritten.set(row);
      } else {
        sorted[count++] = row;
      }
    }
    return Arrays.copyOf(sorted, count);
  }

  private BlockIndex.Page page(int[] chosen, PageBuffer buffer, PartWriter parts)
      throws IOException {
    long oldest = Long.MAX_VALUE;
    int created = 0;
    int deleted = 0;
    for (int row : chosen) {
      int from = row == 0 ? 0 : ends[row - 1];
      buffer.put(entries.array(), from, ends[row] - from);
      oldest = Math.min(oldest, previousRevisions[row]);
      boolean existed = previousRevisions[row] != Long.MAX_VALUE;
      created += !existed && !deletions.get(row) ? 1 : 0;
      deleted += existed && deletions.get(row) ? 1 : 0;
    }
    int first = chosen[0];
    Bytes firstKey =
        Bytes.wrap(Arrays.copyOfRange(entries.array(), keyStarts[first], keyEnds[first]));
    return new BlockIndex.Page(
        firstKey, revisions[first], oldest, created, deleted, parts.add(buffer));
  }
}
