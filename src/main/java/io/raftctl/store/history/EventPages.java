package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.FieldFormat;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The events of a block, in the order of their revisions. A page ends at the end of each chunk.
///
/// A page has two extents. `writes` has the events as a snapshot has them, but without the bytes of
/// large values. `numbers` has the rest of each event:
///
/// ```
/// the length of `previous`  previous ([BlockValues])
/// unless it is a deletion: its revision minus that of the key's creation  version
///                          1 + the index in [BlockValues#written], or 0 if the value is small
/// ```
///
/// @param largeOffsets the place in its page's `writes` at which each large value belongs
record EventPages(List<Page> pages, PackedLongs largeOffsets, BlockValues values) {
  /// @param firstLarge the number of large values in the earlier pages
  record Page(
      long firstRevision,
      long lastRevision,
      int events,
      int firstLarge,
      Extent writes,
      Extent numbers) {
    private void write(DataOutputStream out) throws IOException {
      FieldFormat.writeNumber(firstRevision, out);
      FieldFormat.writeNumber(lastRevision, out);
      FieldFormat.writeNumber(events, out);
      FieldFormat.writeNumber(firstLarge, out);
      writes.write(out);
      numbers.write(out);
    }

    private static Page read(DataInputStream in) throws IOException {
      return new Page(
          FieldFormat.number(in),
          FieldFormat.number(in),
          (int) FieldFormat.number(in),
          (int) FieldFormat.number(in),
          Extent.read(in),
          Extent.read(in));
    }
  }

  private int firstPageAfter(long revision) {
    return BinarySearch.first(pages.size(), at -> pages.get(at).lastRevision > revision);
  }

  private int endOfPagesUpTo(long revision) {
    return BinarySearch.first(pages.size(), at -> pages.get(at).firstRevision > revision);
  }

  /// The events of the wanted keys after one revision up to another one, and always the last event
  /// of the last page.
  List<KeyChange> read(long after, long last, KeyRange wanted) {
    List<KeyChange> found = new ArrayList<>();
    int end = endOfPagesUpTo(last);
    for (int at = firstPageAfter(after); at < end; at++) {
      Decoder page = new Decoder(pages.get(at));
      while (page.next() && page.revision <= last) {
        if (page.revision > after
            && (wanted.contains(page.key) || (at == end - 1 && !page.writes.hasMore()))) {
          found.add(page.event());
        }
      }
    }
    return found;
  }

  /// The last event of the block.
  KeyChange last() {
    Decoder page = new Decoder(pages.getLast());
    while (page.next()) {
      // It stays at the last event.
    }
    return page.event();
  }

  /// Reads the events of a page, and makes objects only for those that are asked for.
  private final class Decoder {
    private final PageReader writes;
    private final PageReader numbers;

    // The current event.
    private long revision;
    private int flags;
    private Bytes key = Bytes.EMPTY;
    private long created;
    private long version;
    private long lease;
    private int large;
    private int valueAt;
    private int valueLength;
    private int previousAt;

    Decoder(Page page) {
      writes = values.page(page.writes);
      numbers = values.page(page.numbers);
      revision = page.firstRevision;
    }

    boolean next() {
      if (!writes.hasMore() || !numbers.hasMore()) {
        return false;
      }
      boolean isFirst = writes.position() == 0;
      flags = writes.nextByte();
      revision += isFirst || (flags & EventFormat.FIRST) == 0 ? 0 : 1;
      key = writes.nextBytes(writes.nextInt());
      previousAt = numbers.skip(numbers.nextCount());
      if ((flags & EventFormat.DELETION) == 0) {
        created = revision - numbers.nextNumber();
        version = numbers.nextNumber();
        large = numbers.nextCount() - 1;
        valueLength = writes.nextInt();
        valueAt = writes.skip(large < 0 ? valueLength : 0);
      }
      lease = (flags & EventFormat.LEASED) == 0 ? 0 : writes.nextLong();
      return true;
    }

    KeyChange event() {
      int next = numbers.position();
      numbers.moveTo(previousAt);
      KeyValue previous = values.previous(numbers, key, revision);
      numbers.moveTo(next);
      return new KeyChange(pair(), previous);
    }

    private KeyValue pair() {
      if ((flags & EventFormat.DELETION) != 0) {
        return KeyValue.deleted(key, revision);
      }
      Bytes value = large < 0 ? writes.copy(valueAt, valueLength) : Bytes.EMPTY;
      KeyValue pair = KeyValue.of(key, value, created, revision, version, lease);
      return large < 0 ? pair : pair.withValue(values.written().get(large));
    }
  }

  /// Whether the events after a revision begin with a page.
  boolean hasPageAfter(long revision) {
    return pages.get(firstPageAfter(revision)).firstRevision > revision;
  }

  /// Writes the number of events of some whole pages, and references to their bytes. It reads
  /// nothing.
  void refer(long after, long last, BlockOutput out) throws IOException {
    int first = firstPageAfter(after);
    int end = endOfPagesUpTo(last);
    int events = 0;
    for (int at = first; at < end; at++) {
      events += pages.get(at).events;
    }
    out.writeInt(events);
    for (int at = first; at < end; at++) {
      LargeValue writes = values.at(pages.get(at).writes);
      int endOfLarge =
          at + 1 < pages.size() ? pages.get(at + 1).firstLarge : values.written().size();
      int done = 0;
      for (int large = pages.get(at).firstLarge; large < endOfLarge; large++) {
        int offset = (int) largeOffsets.get(large);
        out.writeLarge(writes, done, offset - done);
        out.writeLarge(values.written().get(large));
        done = offset;
      }
      out.writeLarge(writes, done, writes.length() - done);
    }
  }

  void write(DataOutputStream out) throws IOException {
    FieldFormat.write(pages, out, Page::write);
    largeOffsets.write(out);
  }

  static EventPages read(DataInputStream in, BlockValues values) throws IOException {
    return new EventPages(FieldFormat.list(in, Page::read), PackedLongs.read(in), values);
  }
}
