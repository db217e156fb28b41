package io.raftctl.store.keyspace;

import io.raftctl.store.history.BinarySearch;
import io.raftctl.store.history.EventSize;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pcollections.TreePMap;

/// The events since the compacted revision, in chunks. It is immutable.
///
/// A read at an old revision begins with the next old tree, or with the newest keys, and undoes the
/// events in between. Old trees are rare, because each one keeps the nodes that have changed since
/// the previous one. So an event costs little more than its old value. A node moves the older
/// events of a long history into a [SealedHistory].
///
/// A chunk begins where the previous one ends, except after a restore: the revisions that it has
/// skipped are a gap between two chunks.
///
/// The history is short until the first [io.raftctl.store.request.Request] is applied. So a cluster
/// that gets only text commands needs little memory and has small snapshots.
///
/// @param full all chunks but the last, by the revision at which they begin
/// @param open the last chunk, which takes the next events
/// @param sealed the events of the chunks that begin before its end
/// @param trees all keys at some revisions. Nodes may have different ones
/// @param recentEvents the number of events since the last old tree
/// @param size the sum of all chunks
/// @param isLong whether [#LONG_BYTES_MAX] is the limit of [#bytes], instead of [#SHORT_BYTES_MAX]
record KeyHistory(
    TreePMap<Long, Chunk> full,
    Chunk open,
    SealedHistory sealed,
    TreePMap<Long, KeyTree> trees,
    int recentEvents,
    Size size,
    boolean isLong) {
  /// A chunk takes no more events once it has this many, or this size. Together with the limits of
  /// the history, these numbers are part of the replicated state machine.
  private static final int CHUNK_EVENTS = 64;

  private static final long CHUNK_BYTES = 128 << 10;

  /// The history keeps the tree of all keys after so many events.
  static final int TREE_EVENTS = 8192;

  /// Beyond this size, the oldest chunks are dropped, as if a client had compacted them.
  static final long SHORT_BYTES_MAX = 1 << 20;

  static final long LONG_BYTES_MAX = 32 << 20;

  /// A write is large if its events need more memory than this.
  private static final long LARGE_WRITE_BYTES = 32 << 10;

  /// @param start the revision at which the chunk begins
  /// @param end the last revision whose keys the chunk has
  /// @param events the events between the two; empty once they are sealed
  /// @param bytes the estimated memory that is used only for the history: that of the events and
  ///   the previous values
  /// @param heapBytes the computed size of the events and the previous values in the heap, until
  ///   they are sealed
  /// @param largeBytes the length of the previous values of `events` that are outside the heap
  record Chunk(
      long start, long end, EventList events, long bytes, long heapBytes, long largeBytes) {
    static Chunk startingAt(long start) {
      return new Chunk(start, start, EventList.EMPTY, 0, 0, 0);
    }

    Chunk withoutEvents() {
      return new Chunk(start, end, EventList.EMPTY, bytes, heapBytes, 0);
    }

    boolean isFull() {
      return events.size() >= CHUNK_EVENTS || bytes >= CHUNK_BYTES;
    }

    Chunk with(List<KeyChange> more) {
      long inHeap = heapBytes;
      long large = largeBytes;
      for (KeyChange event : more) {
        KeyValue old = event.previous();
        inHeap += EventSize.heapBytes(event);
        large += old == null ? 0 : old.length() - old.heapLength();
      }
      long last = more.isEmpty() ? end : more.getLast().revision();
      return new Chunk(start, last, events.with(more), bytes + bytes(more), inHeap, large);
    }

    private static long bytes(List<KeyChange> events) {
      long bytes = 0;
      for (KeyChange event : events) {
        bytes += EventSize.bytes(event);
      }
      return bytes;
    }

    /// The position of the first event after a revision.
    private int after(long revision) {
      return BinarySearch.first(events.size(), index -> events.get(index).revision() > revision);
    }
  }

  /// The sum of some chunks.
  ///
  /// @param bytes see [Chunk#bytes]
  /// @param heapBytes the [Chunk#heapBytes] of those that are not sealed
  /// @param events the number of their events
  record Size(long bytes, long heapBytes, long events) {
    static final Size NONE = new Size(0, 0, 0);

    Size plus(Chunk chunk) {
      return add(chunk, 1);
    }

    Size minus(Chunk chunk) {
      return add(chunk, -1);
    }

    private Size add(Chunk chunk, int sign) {
      return new Size(
          bytes + sign * chunk.bytes(),
          heapBytes + (chunk.events().isEmpty() ? 0 : sign * chunk.heapBytes()),
          events + (long) sign * chunk.events().size());
    }
  }

  /// The size that counts towards the limit of the history. All nodes have the same number.
  long bytes() {
    return size.bytes();
  }

  /// The computed size in the heap of this node.
  long heapBytes() {
    return size.heapBytes() + sealed.heapBytes();
  }

  /// The length of some chunks, counted in chunks of the usual size. A large transaction makes a
  /// much longer one.
  static long lengthInChunks(int chunks, long events) {
    return Math.max(chunks, events / CHUNK_EVENTS);
  }

  /// The number of events in [#unsealed].
  long unsealedEvents() {
    return size.events() - open.events().size();
  }

  /// A history without events, which begins at this revision.
  static KeyHistory startingAt(long revision) {
    return new KeyHistory(
        TreePMap.empty(),
        Chunk.startingAt(revision),
        SealedHistory.NONE,
        TreePMap.empty(),
        0,
        Size.NONE,
        false);
  }

  /// @param follows whether the chunk follows the open one, instead of replacing it
  KeyHistory withOpen(Chunk next, boolean follows) {
    return new KeyHistory(
        follows ? full.plus(open.start(), open) : full,
        next,
        sealed,
        trees,
        recentEvents,
        (follows ? size : size.minus(open)).plus(next),
        isLong);
  }

  /// Counts new events, and keeps the tree before them if one is due.
  KeyHistory counting(long last, KeyTree before, int events) {
    return recentEvents + events > TREE_EVENTS
        ? new KeyHistory(full, open, sealed, trees.plus(last, before), events, size, isLong)
        : new KeyHistory(full, open, sealed, trees, recentEvents + events, size, isLong);
  }

  /// The length of the blocks, and of the previous values that are outside the heap.
  long largeBytes() {
    return sealed.blocks().stream().mapToLong(block -> block.largeBytes(first())).sum()
        + unsealed().values().stream().mapToLong(Chunk::largeBytes).sum()
        + open.largeBytes();
  }

  /// The full chunks that still have their events.
  TreePMap<Long, Chunk> unsealed() {
    return full.tailMap(sealed.end());
  }

  /// The same history, with more of its events sealed.
  KeyHistory withSealed(SealedHistory longer) {
    TreePMap<Long, Chunk> chunks = full;
    Size less = size;
    for (Chunk chunk : unsealed().headMap(longer.end()).values()) {
      Chunk empty = chunk.withoutEvents();
      chunks = chunks.plus(chunk.start(), empty);
      less = less.minus(chunk).plus(empty);
    }
    TreePMap<Long, KeyTree> needed = trees.tailMap(longer.end());
    return new KeyHistory(chunks, open, longer.since(first()), needed, recentEvents, less, isLong);
  }

  /// Passes on the pairs that are not only in blocks, of all revisions.
  ///
  /// @param newest all keys after the last event
  void forEachUnsealed(KeyTree newest, Consumer<KeyValue> action) {
    at(Math.max(first(), sealed.end()), KeyRange.ALL, newest).forEach(action);
    unsealed().values().forEach(chunk -> chunk.events().forEach(it -> action.accept(it.pair())));
    open.events().forEach(it -> action.accept(it.pair()));
  }

  /// All chunks, the oldest first.
  List<Chunk> chunks() {
    List<Chunk> chunks = new ArrayList<>(full.values());
    chunks.add(open);
    return chunks;
  }

  /// The same history, which may become long.
  KeyHistory asLong() {
    return isLong ? this : new KeyHistory(full, open, sealed, trees, recentEvents, size, true);
  }

  /// The same history, followed by a gap up to a later revision with the same keys.
  KeyHistory skippedTo(long revision) {
    return withOpen(Chunk.startingAt(revision), true);
  }

  boolean hasGaps() {
    return full.values().stream().anyMatch(chunk -> skips(chunk.end() + 1));
  }

  /// Whether a restore has skipped the events of a revision. This includes the revision at the end
  /// of a gap, whose keys are known.
  boolean skips(long revision) {
    return revision > first() && revision <= open.start() && revision > chunkOf(revision - 1).end();
  }

  /// Whether a restore has skipped a revision, so that its keys are unknown.
  boolean lacksKeysAt(long revision) {
    return skips(revision) && chunkOf(revision).start() != revision;
  }

  /// The first revision from this one on whose events no restore has skipped.
  long afterGaps(long revision) {
    long next = revision;
    while (skips(next)) {
      Long end = full.ceilingKey(next);
      next = (end == null ? open.start() : end) + 1;
    }
    return next;
  }

  /// The revision at the end of the last gap, or [#first] if there is none.
  long unbrokenSince() {
    long since = first();
    for (Chunk chunk : chunks()) {
      since = skips(chunk.start()) ? chunk.start() : since;
    }
    return since;
  }

  /// A revision at which a compaction frees about half of its heap.
  long middle() {
    long dropped = 0;
    long sealedShare = sealed.heapBytes() / Math.max(1, full.size() - unsealed().size());
    for (Chunk chunk : full.values()) {
      dropped += chunk.start() < sealed.end() ? sealedShare : chunk.heapBytes();
      if (dropped > heapBytes() / 2) {
        return afterGaps(chunk.end() + 1);
      }
    }
    return open.end();
  }

  /// Whether the last write takes much memory.
  ///
  /// @param last its revision
  boolean endsWithLargeWrite(long last) {
    EventList events = open.events();
    return Chunk.bytes(events.subList(open.after(last - 1), events.size())) > LARGE_WRITE_BYTES;
  }

  /// The oldest revision whose keys are known. Clients may be unable to read it, because a
  /// compaction keeps one revision more than they can read.
  long first() {
    return full.isEmpty() ? open.start() : full.firstKey();
  }

  /// Adds the events of the next revision.
  ///
  /// @param before all keys before these events, at the revision `last`
  /// @param bytesMax as in [io.raftctl.store.request.Request.Settings#historyBytes]
  KeyHistory with(long last, KeyTree before, List<KeyChange> events, long bytesMax) {
    return with(last, events).counting(last, before, events.size()).bounded(bytesMax);
  }

  /// The same without a limit, and without an old tree.
  KeyHistory with(long last, List<KeyChange> events) {
    boolean begins = open.isFull();
    return withOpen((begins ? Chunk.startingAt(last) : open).with(events), begins);
  }

  /// @param keys all keys at the revision [#first]
  KeyHistory withFirstTree(KeyTree keys) {
    return new KeyHistory(
        full, open, sealed, trees.plus(first(), keys), recentEvents, size, isLong);
  }

  private KeyHistory bounded(long bytesMax) {
    long max = bytesMax > 0 ? bytesMax : isLong ? LONG_BYTES_MAX : SHORT_BYTES_MAX;
    KeyHistory left = this;
    while (left.bytes() > max && !left.full.isEmpty()) {
      Chunk dropped = left.full.firstEntry().getValue();
      left = keeping(left.full.minusFirstEntry(), open, left.size.minus(dropped));
    }
    return left;
  }

  /// The history with only these chunks.
  private KeyHistory keeping(TreePMap<Long, Chunk> older, Chunk last, Size kept) {
    long first = older.isEmpty() ? last.start() : older.firstKey();
    return new KeyHistory(
        older, last, sealed.since(first), trees.tailMap(first), recentEvents, kept, isLong);
  }

  /// The last chunk that begins at a revision or before it.
  private Chunk chunkOf(long revision) {
    return revision >= open.start() ? open : full.floorEntry(revision).getValue();
  }

  /// The keys of a range at a revision that is not older than [#first].
  ///
  /// @param newest all keys after the last event
  Collection<KeyValue> at(long revision, KeyRange range, KeyTree newest) {
    return revision < sealed.end()
        ? sealed.at(revision, range)
        : undoneTo(revision, range, newest).in(range);
  }

  /// A tree whose keys within a range are those of a revision that is not sealed.
  KeyTree undoneTo(long revision, KeyRange range, KeyTree newest) {
    Map.Entry<Long, KeyTree> tree = nextTree(revision, newest);
    KeyTree keys = tree.getValue();
    long later = tree.getKey();
    while (later > revision) {
      Chunk chunk = chunkOf(later - 1);
      for (KeyChange event :
          chunk.events().subList(chunk.after(revision), chunk.after(later)).reversed()) {
        KeyValue old = event.previous();
        // If the old value is too new, an earlier event of the key has the right one.
        if ((old == null || old.modRevision() <= revision) && range.contains(event.pair().key())) {
          keys = keys.with(old == null ? KeyValue.deleted(event.pair().key(), revision) : old);
        }
      }
      later = chunk.start();
    }
    return keys;
  }

  /// The first tree from a revision on, with its own revision.
  Map.Entry<Long, KeyTree> nextTree(long revision, KeyTree newest) {
    Map.Entry<Long, KeyTree> old = trees.ceilingEntry(revision);
    return old == null ? Map.entry(open.end(), newest) : old;
  }

  /// About the number of events between two revisions that are not sealed, and no less.
  int eventsBetween(long revision, long later) {
    return full.subMap(Math.min(chunkOf(revision).start(), later), later).values().stream()
            .mapToInt(it -> it.events().size())
            .sum()
        + (later > open.start() ? open.events().size() : 0);
  }

  /// Drops everything before a revision. This frees the memory of values that only older revisions
  /// have.
  KeyHistory since(long revision) {
    Chunk old = chunkOf(revision);
    Chunk rest = after(revision, old);
    if (revision >= open.start()) {
      return keeping(TreePMap.empty(), rest, Size.NONE.plus(rest));
    }
    TreePMap<Long, Chunk> left = full.tailMap(old.start(), false).plus(revision, rest);
    Size kept = Size.NONE.plus(open);
    for (Chunk chunk : left.values()) {
      kept = kept.plus(chunk);
    }
    return keeping(left, open, kept);
  }

  /// The rest of a chunk after one of its revisions. It reads no block.
  private Chunk after(long revision, Chunk chunk) {
    if (revision >= sealed.end() || revision >= chunk.end()) {
      return Chunk.startingAt(revision).with(eventsAfter(revision, KeyRange.ALL));
    }
    HistoryBlock block = sealed.blockAfter(revision);
    return new Chunk(
        revision,
        chunk.end(),
        EventList.EMPTY,
        block.bytes(revision, chunk.end()),
        block.heapBytes(revision, chunk.end()),
        0);
  }

  /// The events after a revision that is not older than [#first], up to the end of a chunk; empty
  /// if there are none. Events of other keys than the wanted ones may be missing, except for the
  /// last.
  List<KeyChange> eventsAfter(long revision, KeyRange wanted) {
    Chunk chunk = chunkOf(revision);
    if (revision < sealed.end() && revision < chunk.end()) {
      return sealed.blockAfter(revision).events(revision, chunk.end(), wanted);
    }
    EventList events = chunk.events();
    boolean isPassedOver =
        revision == chunk.start()
            && revision < open.start()
            && !events.isEmpty()
            && !events.concerns(wanted);
    return isPassedOver
        ? List.of(events.getLast())
        : events.subList(chunk.after(revision), events.size());
  }

  List<KeyChange> eventsOf(Chunk chunk) {
    return chunk.start() < sealed.end() ? eventsAfter(chunk.start(), KeyRange.ALL) : chunk.events();
  }
}
