package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads a page of a [BlockIndex], one entry after another. For one thread.
///
/// ```
/// entry   length of the key  key  4 × (revision − start of the block) + flags  length of the rest
///         previous  the index of the event in its block  the new pair, unless it is a deletion
/// ```
///
/// [BlockValues] has the format of the two pairs.
final class IndexEntries {
  static final int DELETION = 1;

  /// The same revision has changed the key again.
  static final int OVERWRITTEN = 2;

  static final int FLAGS = 4;

  private final PageReader in;
  private final long start;
  private final BlockValues values;

  // The current entry.
  private int keyAt;
  private int keyLength;
  private long revision;
  private int flags;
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
    revision = start + number / FLAGS;
    flags = (int) (number % FLAGS);
    int restLength = in.nextCount();
    previousAt = in.position();
    end = previousAt + restLength;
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
    return (flags & OVERWRITTEN) != 0 ? 0 : ((flags & DELETION) != 0 ? 0 : 1) - (age == 0 ? 0 : 1);
  }

  /// The previous pair if it belongs to a range and was current at a revision; otherwise null.
  @Nullable KeyValue pairAt(long wanted, KeyRange range) {
    if (revision <= wanted || revision - age > wanted || (flags & OVERWRITTEN) != 0) {
      return null;
    }
    Bytes key = key();
    in.moveTo(previousAt);
    return range.contains(key) ? values.previous(in, key, revision) : null;
  }

  /// Adds the whole event under its index in the block.
  void addEvent(Bytes key, Map<Integer, KeyChange> events) {
    in.moveTo(previousAt);
    KeyValue previous = values.previous(in, key, revision);
    int row = in.nextCount();
    KeyValue pair =
        (flags & DELETION) != 0
            ? KeyValue.deleted(key, revision)
            : values.newPair(in, key, revision);
    events.put(row, new KeyChange(pair, previous));
  }
}
