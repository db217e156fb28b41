package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Writes the events of some chunks as a [HistoryBlock]. It reads no value that is outside the
/// heap. A **row** is the index of an event in the block.
public final class BlockEncoder {
  /// A page with so many bytes gets no more events.
  private static final int PAGE_BYTES = 32 << 10;

  private static final int CACHE_LINE_BYTES = 64;

  private final List<KeyChange> events;
  private final long start;
  private final BlockOptions.Layout layout;
  private final PartWriter parts;
  private final IndexEncoder index;
  private final List<EventPages.Page> pages = new ArrayList<>();
  private final LargeValues.Builder written = new LargeValues.Builder();
  private final LargeValues.Builder replaced = new LargeValues.Builder();
  private final LargeValues.Builder unshared = new LargeValues.Builder();
  private final LongStream.Builder largeOffsets = LongStream.builder();

  /// For each row, the place of the previous value if that is in a part.
  private final @Nullable Extent[] previousValues;

  // One element for each revision.
  private final long[] bytes;
  private final long[] heapBytes;

  // The current page, and the current entry of the index.
  private final PageBuffer writes = new PageBuffer();
  private final PageBuffer numbers = new PageBuffer();
  private final PageBuffer entry = new PageBuffer();

  /// The revision of the last encoded event.
  private long revision;

  /// Keeps the compiler from removing the reads of [#prefetch].
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  private BlockEncoder(List<KeyChange> events, BlockStorage storage) {
    this.events = events;
    start = events.getFirst().revision() - 1;
    revision = start;
    layout = storage.options().layout();
    parts = new PartWriter(storage);
    index = new IndexEncoder(start, events);
    previousValues = new Extent[events.size()];
    bytes = new long[Math.toIntExact(events.getLast().revision() - start)];
    heapBytes = new long[bytes.length];
  }

  /// @param chunks the events of successive revisions. No chunk is empty
  /// @throws IOException if the disk is full
  public static HistoryBlock encode(List<? extends List<KeyChange>> chunks, BlockStorage storage)
      throws IOException {
    List<KeyChange> events = new ArrayList<>();
    chunks.forEach(events::addAll);
    BlockEncoder encoder = new BlockEncoder(events, storage);
    for (int from = 0; from < events.size(); from += encoder.layout.pageEvents()) {
      encoder.addPreviousValues(from);
    }
    int row = 0;
    for (List<KeyChange> chunk : chunks) {
      for (int end = row + chunk.size(); row < end; ) {
        row = encoder.addPage(row, Math.min(end, row + encoder.layout.pageEvents()));
      }
    }
    return encoder.finish();
  }

  /// Writes the small previous values of one page of the index. So those of a range lie close
  /// together.
  private void addPreviousValues(int position) throws IOException {
    @Nullable KeyValue[] pairs =
        new KeyValue[Math.min(layout.pageEvents(), events.size() - position)];
    for (int at = 0; at < pairs.length; at++) {
      pairs[at] = events.get(index.rowAt(position + at)).previous();
    }
    prefetch(pairs);
    for (int at = 0; at < pairs.length; at++) {
      KeyValue pair = pairs[at];
      if (pair != null && isInPart(pair)) {
        previousValues[index.rowAt(position + at)] =
            parts.add(pair.value().shared(), pair.valueLength());
      }
    }
  }

  private boolean isInPart(KeyValue pair) {
    return !pair.isLarge() && pair.valueLength() > layout.shortBytesMax();
  }

  /// Fetches values into the processor's cache, one level of objects at a time. So the processor
  /// waits for many cache misses at once.
  private void prefetch(@Nullable KeyValue[] pairs) {
    long read = 0;
    for (KeyValue pair : pairs) {
      read += pair == null ? 0 : pair.length();
    }
    for (KeyValue pair : pairs) {
      read += pair == null || pair.isLarge() ? 0 : 1;
    }
    for (KeyValue pair : pairs) {
      byte[] value = (pair == null || pair.isLarge() ? Bytes.EMPTY : pair.value()).shared();
      for (int at = value.length - 1; at >= 0; at -= CACHE_LINE_BYTES) {
        read += value[at];
      }
    }
    prefetched += read;
  }

  private void prefetchPage(int first, int end) {
    @Nullable KeyValue[] pairs = new KeyValue[end - first];
    for (int row = first; row < end; row++) {
      pairs[row - first] = events.get(row).pair();
      KeyValue old = events.get(row).previous();
      prefetched += old == null ? 0 : old.version();
    }
    prefetch(pairs);
  }

  /// @return the row after the page's last event
  private int addPage(int first, int endMax) throws IOException {
    prefetchPage(first, endMax);
    parts.begin();
    int firstLarge = written.size();
    int end = first;
    while (end < endMax && writes.length() < PAGE_BYTES) {
      add(end++);
    }
    pages.add(
        new EventPages.Page(
            events.get(first).revision(),
            revision,
            end - first,
            firstLarge,
            parts.add(writes),
            parts.add(numbers)));
    return end;
  }

  private void add(int row) {
    KeyChange event = events.get(row);
    KeyValue pair = event.pair();
    KeyValue old = event.previous();
    writes.putByte(EventFormat.flags(pair, revision));
    revision = pair.modRevision();
    writes.putInt(pair.key().length());
    writes.put(pair.key().shared());
    entry.clear();
    entry.putNumber(old == null ? 0 : revision - old.modRevision());
    if (old != null) {
      encode(old, previousValues[row], replaced);
    }
    numbers.putWithLength(entry);
    entry.putNumber(row);
    if (!pair.isDeletion()) {
      addNewPair(pair, index.isOverwritten(row));
    }
    if (pair.lease() != 0) {
      writes.putLong(pair.lease());
    }
    index.add(row, old, entry);
    bytes[(int) (revision - start - 1)] += EventSize.bytes(event);
    heapBytes[(int) (revision - start - 1)] += EventSize.heapBytes(event);
  }

  private void addNewPair(KeyValue pair, boolean isOverwritten) {
    writes.putInt(pair.valueLength());
    Extent place =
        isInPart(pair)
            ? parts.placeOf(pair.value().shared(), pair.valueLength(), writes.length())
            : null;
    encode(pair, place, written);
    numbers.putNumber(revision - pair.createRevision());
    numbers.putNumber(pair.version());
    LargeValue large = pair.largeValue();
    numbers.putNumber(large == null ? 0 : written.size());
    if (large == null) {
      writes.put(pair.value().shared());
      return;
    }
    largeOffsets.add(writes.length());
    if (isOverwritten || large.length() <= layout.smallBytesMax()) {
      var _ = unshared.add(large, revision);
    }
  }

  /// Adds a `pair` of [BlockValues] to the entry.
  ///
  /// @param place that of its value, if that is in a part
  /// @param list takes its value if that is large
  private void encode(KeyValue pair, @Nullable Extent place, LargeValues.Builder list) {
    entry.putNumber(pair.modRevision() - pair.createRevision());
    entry.putNumber(pair.version());
    entry.putNumber(pair.lease());
    long length = (long) BlockValues.KINDS * pair.valueLength();
    LargeValue large = pair.largeValue();
    if (place != null) {
      entry.putNumber(length + BlockValues.IN_PART);
      entry.putNumber(place.part());
      entry.putNumber(place.offset());
      entry.putInt(place.checksum());
    } else if (large != null) {
      entry.putNumber(length + BlockValues.LARGE);
      entry.putNumber(list.add(large, revision));
    } else {
      entry.putNumber(length + BlockValues.IN_PAGE);
      entry.put(pair.value().shared());
    }
  }

  private HistoryBlock finish() throws IOException {
    List<BlockIndex.Page> sorted = index.finish(parts, layout.pageEvents());
    BlockValues values =
        new BlockValues(parts.finish(), written.build(), replaced.build(), unshared.build());
    return new HistoryBlock(
        new EventPages(List.copyOf(pages), new PackedLongs(largeOffsets.build().toArray()), values),
        new BlockIndex(start, sorted, index.filter(), values),
        new PackedLongs(bytes),
        new PackedLongs(heapBytes),
        start);
  }
}
