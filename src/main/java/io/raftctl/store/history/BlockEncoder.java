package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Writes the events of some chunks as a [HistoryBlock]. It reads no value that is outside the
/// heap.
public final class BlockEncoder {
  /// A page with so many bytes gets no more events.
  private static final int PAGE_BYTES = 32 << 10;

  private static final int CACHE_LINE_BYTES = 64;

  private final long start;
  private final BlockOptions.Layout layout;
  private final PartWriter parts;
  private final IndexEncoder index;
  private final List<EventPages.Page> pages = new ArrayList<>();
  private final LargeValues.Builder written = new LargeValues.Builder();
  private final LargeValues.Builder replaced = new LargeValues.Builder();
  private final LongStream.Builder largeOffsets = LongStream.builder();

  /// One element for each revision.
  private final long[] bytes;

  private final long[] heapBytes;

  // The current page.
  private final PageBuffer writes = new PageBuffer();
  private final PageBuffer numbers = new PageBuffer();
  private final PageBuffer previous = new PageBuffer();

  /// The revision of the last encoded event.
  private long revision;

  /// Keeps the compiler from removing the reads of [#prefetch].
  @SuppressWarnings("UnusedVariable")
  private long prefetched;

  private BlockEncoder(long start, long end, int events, BlockStorage storage) {
    this.start = start;
    revision = start;
    layout = storage.options().layout();
    parts = new PartWriter(storage);
    index = new IndexEncoder(start, events);
    bytes = new long[Math.toIntExact(end - start)];
    heapBytes = new long[bytes.length];
  }

  /// @param chunks the events of successive revisions. No chunk is empty
  /// @throws IOException if the disk is full
  public static HistoryBlock encode(List<? extends List<KeyChange>> chunks, BlockStorage storage)
      throws IOException {
    BlockEncoder encoder =
        new BlockEncoder(
            chunks.getFirst().getFirst().revision() - 1,
            chunks.getLast().getLast().revision(),
            chunks.stream().mapToInt(List::size).sum(),
            storage);
    for (List<KeyChange> chunk : chunks) {
      for (int done = 0; done < chunk.size(); ) {
        done = encoder.addPage(chunk, done);
      }
    }
    return encoder.finish(chunks);
  }

  /// @return the index after the page's last event
  private int addPage(List<KeyChange> chunk, int from) throws IOException {
    prefetch(chunk.subList(from, Math.min(chunk.size(), from + layout.pageEvents())));
    int firstLarge = written.size();
    int end = from;
    while (end < chunk.size() && end - from < layout.pageEvents() && writes.length() < PAGE_BYTES) {
      add(chunk.get(end++));
    }
    pages.add(
        new EventPages.Page(
            chunk.get(from).revision(),
            revision,
            end - from,
            firstLarge,
            parts.add(writes),
            parts.add(numbers)));
    return end;
  }

  /// Fetches events into the processor's cache, one level of objects at a time. So the processor
  /// waits for many cache misses at once.
  private void prefetch(List<KeyChange> events) {
    List<KeyValue> pairs = new ArrayList<>(2 * events.size());
    for (KeyChange event : events) {
      pairs.add(event.pair());
      pairs.add(Objects.requireNonNullElse(event.previous(), event.pair()));
    }
    long read = 0;
    for (KeyValue pair : pairs) {
      read += pair.key().length() + (pair.isLarge() ? 1 : 0);
    }
    for (KeyValue pair : pairs) {
      byte[] value = (pair.isLarge() ? Bytes.EMPTY : pair.value()).shared();
      for (int at = value.length - 1; at >= 0; at -= CACHE_LINE_BYTES) {
        read += value[at];
      }
    }
    prefetched = read;
  }

  private void add(KeyChange event) throws IOException {
    KeyValue pair = event.pair();
    writes.putByte(EventFormat.flags(pair, revision));
    revision = pair.modRevision();
    writes.putInt(pair.key().length());
    writes.put(pair.key().shared());
    if (!pair.isDeletion()) {
      addValue(pair);
    }
    if (pair.lease() != 0) {
      writes.putLong(pair.lease());
    }
    encodePrevious(event.previous());
    numbers.putWithLength(previous);
    index.add(event, previous);
    bytes[(int) (revision - start - 1)] += EventSize.bytes(event);
    heapBytes[(int) (revision - start - 1)] += EventSize.heapBytes(event);
  }

  private void addValue(KeyValue pair) {
    numbers.putNumber(revision - pair.createRevision());
    numbers.putNumber(pair.version());
    writes.putInt(pair.valueLength());
    LargeValue large = pair.largeValue();
    if (large == null) {
      numbers.putNumber(0);
      writes.put(pair.value().shared());
    } else {
      numbers.putNumber(1L + written.add(large, revision));
      largeOffsets.add(writes.length());
    }
  }

  private void encodePrevious(@Nullable KeyValue old) throws IOException {
    previous.clear();
    previous.putNumber(old == null ? 0 : revision - old.modRevision());
    if (old != null) {
      previous.putNumber(old.modRevision() - old.createRevision());
      previous.putNumber(old.version());
      previous.putNumber(old.lease());
      encodePreviousValue(old);
    }
  }

  private void encodePreviousValue(KeyValue old) throws IOException {
    long length = (long) BlockValues.KINDS * old.valueLength();
    LargeValue large = old.largeValue();
    if (large != null) {
      previous.putNumber(length + BlockValues.LARGE);
      previous.putNumber(replaced.add(large, revision));
    } else if (old.valueLength() <= layout.shortBytesMax()) {
      previous.putNumber(length + BlockValues.IN_PAGE);
      previous.put(old.value().shared());
    } else {
      Extent extent = parts.add(old.value().shared(), old.valueLength());
      previous.putNumber(length + BlockValues.IN_PART);
      previous.putNumber(extent.part());
      previous.putNumber(extent.offset());
      previous.putInt(extent.checksum());
    }
  }

  private HistoryBlock finish(List<? extends List<KeyChange>> chunks) throws IOException {
    List<BlockIndex.Page> sorted = index.finish(parts, layout.pageEvents());
    BlockValues values =
        new BlockValues(
            parts.finish(),
            written.build(),
            replaced.build(),
            unshared(written.size() == 0 ? List.of() : chunks));
    return new HistoryBlock(
        new EventPages(List.copyOf(pages), new PackedLongs(largeOffsets.build().toArray()), values),
        new BlockIndex(start, sorted, values),
        new PackedLongs(bytes),
        new PackedLongs(heapBytes),
        start);
  }

  /// See [BlockValues#unshared].
  private LargeValues unshared(List<? extends List<KeyChange>> chunks) {
    LargeValues.Builder found = new LargeValues.Builder();
    int row = 0;
    for (List<KeyChange> chunk : chunks) {
      for (KeyChange event : chunk) {
        LargeValue large = event.pair().largeValue();
        if (large != null
            && (index.isOverwritten(row) || large.length() <= layout.smallBytesMax())) {
          var _ = found.add(large, event.revision());
        }
        row++;
      }
    }
    return found.build();
  }
}
