package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import org.jspecify.annotations.Nullable;

/// Reads a page of a [BlockIndex], one entry after another. For one thread.
///
/// ```
/// entry   length of the key  key  2 × (revision − start of the block), plus 1 for a deletion
///         length of `previous`  previous ([BlockValues])
/// ```
final class IndexEntries {
  private final PageReader in;
  private final long start;
  private final BlockValues values;

  // The current entry.
  private int keyAt;
  private int keyLength;
  private long revision;
  private boolean isDeletion;
  private int previousAt;
  private long age;
  private int end;

  IndexEntries(PageReader in, long start, BlockValues values) {
    this.in = in;
    this.start = start;
    this.values = values;
  }

  /// Moves to the next entry, and returns whether there is one.
  boolean next() {
    in.moveTo(end);
    if (!in.hasMore()) {
      return false;
    }
    keyLength = in.nextCount();
    keyAt = in.skip(keyLength);
    long number = in.nextNumber();
    revision = start + number / 2;
    isDeletion = number % 2 == 1;
    int previousLength = in.nextCount();
    previousAt = in.position();
    end = previousAt + previousLength;
    age = in.nextNumber();
    return true;
  }

  Bytes key() {
    return in.copy(keyAt, keyLength);
  }

  long revision() {
    return revision;
  }

  /// The change in the number of keys.
  int growth() {
    return (isDeletion ? 0 : 1) - (age == 0 ? 0 : 1);
  }

  /// The previous pair if it belongs to a range and was current at a revision; otherwise null.
  @Nullable KeyValue pairAt(long wanted, KeyRange range) {
    if (revision <= wanted || revision - age > wanted) {
      return null;
    }
    Bytes key = key();
    in.moveTo(previousAt);
    return range.contains(key) ? values.previous(in, key, revision) : null;
  }
}
