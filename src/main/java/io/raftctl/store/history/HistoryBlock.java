package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.StateInput;
import io.raftctl.statemachine.StateOutput;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The events of successive revisions, usually 8,192 of them. They are in value files, and this
/// object describes their pages. It is immutable.
public final class HistoryBlock {
  /// A watch reads its events from the index if they are in so many pages at most.
  private static final int NARROW_PAGES_MAX = 16;

  /// The memory of a page of events, with its chunk and its share of the index.
  private static final int PAGE_HEAP_BYTES = 320;

  /// The memory of a reference to a large value.
  private static final int LARGE_HEAP_BYTES = 55;

  private final EventPages events;
  private final BlockIndex index;
  private final BlockValues values;

  /// The sizes of each revision, by [EventSize]. A compaction needs them, and must not depend on a
  /// read.
  private final PackedLongs bytes;

  private final PackedLongs heapBytes;

  private final long start;
  private final long end;

  /// No previous pair is older than this.
  private final long oldestRevision;

  private final boolean changesKeyCount;
  private final int indexPageBytesMax;
  private final int entryBytes;

  /// The result of [#largeBytes] while no event is compacted.
  private final long largeBytes;

  private final long residentBytes;

  /// @param first the events up to this revision are compacted
  HistoryBlock(
      EventPages events, BlockIndex index, PackedLongs bytes, PackedLongs heapBytes, long first) {
    this.events = events;
    this.index = index;
    this.values = events.values();
    this.bytes = bytes;
    this.heapBytes = heapBytes;
    start = index.start();
    end = events.pages().getLast().lastRevision();
    oldestRevision =
        index.pages().stream().mapToLong(BlockIndex.Page::oldestRevision).min().orElseThrow();
    changesKeyCount = index.pages().stream().anyMatch(it -> it.creations() + it.deletions() > 0);
    indexPageBytesMax =
        index.pages().stream().mapToInt(it -> it.extent().length()).max().orElseThrow();
    int count = events.pages().stream().mapToInt(EventPages.Page::events).sum();
    entryBytes = (int) (index.pages().stream().mapToLong(it -> it.extent().length()).sum() / count);
    residentBytes =
        count // The filter has a byte for each event.
            + (long) PAGE_HEAP_BYTES * events.pages().size()
            + (long) LARGE_HEAP_BYTES * values.replaced().size()
            + index.pages().stream().mapToLong(it -> it.firstKey().length()).sum();
    largeBytes = sumLargeBytes(first);
  }

  /// The revision before the first event.
  public long start() {
    return start;
  }

  /// The revision of the last event.
  public long end() {
    return end;
  }

  /// The sum of [EventSize#bytes] after one revision up to another one.
  public long bytes(long after, long last) {
    return bytes.sum((int) (after - start), (int) (last - start));
  }

  /// The same for [EventSize#heapBytes], which the events had before they were sealed.
  public long heapBytes(long after, long last) {
    return heapBytes.sum((int) (after - start), (int) (last - start));
  }

  /// The computed size of this object in the heap.
  public long residentBytes() {
    return residentBytes;
  }

  /// The events after a revision, at least up to the end of its chunk. It leaves out those of other
  /// keys, except for the last event.
  public List<KeyChange> events(long after, long chunkEnd, KeyRange wanted) {
    List<BlockIndex.Page> pages = wanted.equals(KeyRange.ALL) ? null : index.pagesOf(wanted, after);
    if (pages == null || pages.size() > NARROW_PAGES_MAX) {
      return events.read(after, chunkEnd, wanted);
    }
    List<KeyChange> found = new ArrayList<>(index.eventsOf(wanted, after, pages).values());
    if (found.isEmpty() || found.getLast().revision() < end) {
      found.add(events.last());
    }
    return found;
  }

  /// Writes the events of a chunk as references, unless a compaction has ended within a page.
  ///
  /// @return whether it has done so
  public boolean tryRefer(long after, long chunkEnd, BlockOutput out) throws IOException {
    boolean isWhole = events.hasPageAfter(after);
    if (isWhole) {
      events.refer(after, chunkEnd, out);
    }
    return isWhole;
  }

  /// The pair of a key at a revision, if an event of this block has replaced it; otherwise null.
  public @Nullable KeyValue replacedPair(Bytes key, long revision) {
    return mayHavePairsAt(revision) ? replacedPairs(KeyRange.key(key), revision).next() : null;
  }

  boolean mayHavePairsAt(long revision) {
    return oldestRevision <= revision;
  }

  ReplacedPairs replacedPairs(KeyRange range, long revision) {
    return new ReplacedPairs(index, range, revision);
  }

  int growthAfter(long revision, KeyRange range) {
    return changesKeyCount ? index.growthAfter(revision, range) : 0;
  }

  /// The memory that a [SealedRange] needs for this block.
  public int readerBytes(long revision) {
    return mayHavePairsAt(revision) ? indexPageBytesMax : 0;
  }

  /// The average length of an entry of the index, which has a key and perhaps a short value.
  public int entryBytes() {
    return entryBytes;
  }

  public List<LargeValue> parts() {
    return values.parts();
  }

  BlockValues values() {
    return values;
  }

  /// Passes on the parts, and the large values that the events after a revision have replaced.
  public void forEachLarge(long first, Consumer<LargeValue> action) {
    values.neededAfter(first).forEach(action);
  }

  /// The length of the values that [#forEachLarge] passes on.
  public long largeBytes(long first) {
    return first <= start ? largeBytes : sumLargeBytes(first);
  }

  private long sumLargeBytes(long first) {
    return values.neededAfter(first).mapToLong(LargeValue::length).sum();
  }

  /// Passes on the pairs of some of the replaced values, except those whose pages are corrupt.
  public void forEachLargePair(
      long first, Predicate<LargeValue> isWanted, Consumer<KeyValue> action) {
    SortedMap<Long, Set<LargeValue>> byRevision = new TreeMap<>();
    for (LargeValues list : List.of(values.replaced(), values.unshared())) {
      list.indexesAfter(first)
          .filter(at -> isWanted.test(list.get(at)))
          .forEach(at ->
              byRevision
                  .computeIfAbsent(list.revision(at), _ -> new LinkedHashSet<>())
                  .add(list.get(at)));
    }
    byRevision.forEach((revision, wanted) ->
        pairsOf(revision).filter(pair -> wanted.remove(pair.largeValue())).forEach(action));
  }

  private Stream<KeyValue> pairsOf(long revision) {
    try {
      return events.read(revision - 1, revision, KeyRange.ALL).stream()
          .flatMap(
              event -> Stream.concat(Stream.of(event.pair()), Stream.ofNullable(event.previous())));
    } catch (UnreadableValueException e) {
      return Stream.empty(); // The failed read has requested the repair of this block.
    }
  }

  /// Writes this description into a checkpoint.
  ///
  /// @param first the events up to this revision are compacted
  public void write(long first, StateOutput out) throws IOException {
    out.writeLong(start);
    values.write(first, out);
    events.write(out);
    index.write(out);
    bytes.write(out);
    heapBytes.write(out);
  }

  public static HistoryBlock read(long first, StateInput in) throws IOException {
    long start = in.readLong();
    BlockValues values = BlockValues.read(in);
    return new HistoryBlock(
        EventPages.read(in, values),
        BlockIndex.read(in, start, values),
        PackedLongs.read(in),
        PackedLongs.read(in),
        first);
  }
}
