package io.raftctl.store.keyspace;

import io.raftctl.statemachine.LargeValue;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.pcollections.TreePMap;

/// The events since the compacted revision, in chunks. It is immutable.
///
/// A read at an old revision begins with the keys of the next checkpoint, or with the newest keys,
/// and undoes the events in between. Checkpoints are rare, because each one keeps the nodes of the
/// tree that have changed since the previous one. So an event costs little more than its old value.
/// A node moves the older events of a long history into a [PackedHistory].
///
/// A chunk begins where the previous one ends, except after a restore: the revisions that it has
/// skipped are a gap between two chunks.
///
/// The history is short until the first [io.raftctl.store.request.Request] is applied. So a cluster
/// that gets only text commands needs little memory and has small snapshots.
///
/// @param full all chunks but the last, by the revision at which they begin
/// @param open the last chunk, which takes the next events
/// @param packed the events of the chunks that begin before its end
/// @param checkpoints all keys at some revisions. Nodes may have different ones
/// @param recentEvents the number of events since the last checkpoint
/// @param bytes the size of all chunks, see [Chunk#bytes]
/// @param heapBytes the same for [Chunk#heapBytes]
/// @param isLong whether [#LONG_BYTES_MAX] is the limit of that size, instead of [#SHORT_BYTES_MAX]
record KeyHistory(
    TreePMap<Long, Chunk> full,
    Chunk open,
    PackedHistory packed,
    TreePMap<Long, KeyTree> checkpoints,
    int recentEvents,
    long bytes,
    long heapBytes,
    boolean isLong) {
  /// A chunk takes no more events once it has this many, or this size. Together with the limits of
  /// the history, these numbers are part of the replicated state machine.
  private static final int CHUNK_EVENTS = 64;

  private static final long CHUNK_BYTES = 128 << 10;

  /// A checkpoint follows after this many events.
  static final int CHECKPOINT_EVENTS = 8192;

  /// Beyond this size, the oldest chunks are dropped, as if a client had compacted them.
  static final long SHORT_BYTES_MAX = 1 << 20;

  static final long LONG_BYTES_MAX = 32 << 20;

  /// A write is large if its events need more memory than this.
  private static final long LARGE_WRITE_BYTES = 32 << 10;

  /// The estimated memory of an event without the previous key and value.
  private static final long EVENT_BYTES = 512;

  /// The same for [Chunk#heapBytes], with the event's share of the checkpoints. It is no part of
  /// the replicated state machine.
  private static final long EVENT_HEAP_BYTES = 250;

  /// @param start the revision at which the chunk begins
  /// @param end the last revision whose keys the chunk has
  /// @param events the events between the two; empty once they are packed
  /// @param bytes the estimated memory that is used only for the history: that of the events and
  ///   the previous values
  /// @param heapBytes the computed size of the events and the previous values in the heap. Packing
  ///   does not change it, because a node needs this much to load a snapshot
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
      long inHeap = heapBytes + EVENT_HEAP_BYTES * more.size();
      long large = largeBytes;
      for (KeyChange event : more) {
        KeyValue old = event.previous();
        if (old != null) {
          inHeap +=
              old.valueLength() <= LargeValue.SMALL_BYTES_MAX ? old.length() : old.heapLength();
          large += old.length() - old.heapLength();
        }
      }
      long last = more.isEmpty() ? end : more.getLast().revision();
      return new Chunk(start, last, events.with(more), bytes + bytes(more), inHeap, large);
    }

    private static long bytes(List<KeyChange> events) {
      long bytes = 0;
      for (KeyChange event : events) {
        bytes += KeyHistory.bytes(event);
      }
      return bytes;
    }

    /// The position of the first event after a revision.
    private int after(long revision) {
      return BinarySearch.first(events.size(), index -> events.get(index).revision() > revision);
    }
  }

  /// The estimated memory that an event needs in the history.
  static long bytes(KeyChange event) {
    KeyValue old = event.previous();
    return EVENT_BYTES + (old == null ? 0 : old.length());
  }

  /// A history without events, which begins at this revision.
  static KeyHistory startingAt(long revision) {
    return new KeyHistory(
        TreePMap.empty(),
        Chunk.startingAt(revision),
        PackedHistory.NONE,
        TreePMap.empty(),
        0,
        0,
        0,
        false);
  }

  /// @param follows whether the chunk follows the open one, instead of replacing it
  KeyHistory withOpen(Chunk next, boolean follows) {
    return new KeyHistory(
        follows ? full.plus(open.start(), open) : full,
        next,
        packed,
        checkpoints,
        recentEvents,
        bytes + next.bytes() - (follows ? 0 : open.bytes()),
        heapBytes + next.heapBytes() - (follows ? 0 : open.heapBytes()),
        isLong);
  }

  /// Counts new events, and adds a checkpoint before them if one is due.
  KeyHistory counting(long last, KeyTree before, int events) {
    return recentEvents + events > CHECKPOINT_EVENTS
        ? new KeyHistory(
            full, open, packed, checkpoints.plus(last, before), events, bytes, heapBytes, isLong)
        : new KeyHistory(
            full, open, packed, checkpoints, recentEvents + events, bytes, heapBytes, isLong);
  }

  /// The length of the previous values that are outside the heap.
  long largeBytes() {
    return packed.blocks().stream().mapToLong(block -> block.largeBytes(first())).sum()
        + unpacked().values().stream().mapToLong(Chunk::largeBytes).sum()
        + open.largeBytes();
  }

  /// The full chunks that still have their events.
  TreePMap<Long, Chunk> unpacked() {
    return full.tailMap(packed.end());
  }

  /// The same history, with more of its events packed.
  KeyHistory withPacked(PackedHistory longer) {
    TreePMap<Long, Chunk> chunks = full;
    for (Chunk chunk : unpacked().headMap(longer.end()).values()) {
      chunks = chunks.plus(chunk.start(), chunk.withoutEvents());
    }
    TreePMap<Long, KeyTree> needed = checkpoints.tailMap(longer.end());
    return new KeyHistory(
        chunks, open, longer.since(first()), needed, recentEvents, bytes, heapBytes, isLong);
  }

  @FunctionalInterface
  interface LargeVisitor {
    /// @param pair takes time if the pair is packed
    void visit(LargeValue value, Supplier<KeyValue> pair);

    default void visitIfLarge(KeyValue pair) {
      LargeValue value = pair.largeValue();
      if (value != null) {
        visit(value, () -> pair);
      }
    }
  }

  /// Passes on the large values of all revisions.
  ///
  /// @param newest all keys after the last event
  void forEachLarge(KeyTree newest, LargeVisitor visitor) {
    packed.blocks().forEach(block -> block.forEachLarge(first(), visitor));
    at(Math.max(first(), packed.end()), KeyRange.ALL, newest).forEach(visitor::visitIfLarge);
    chunks().forEach(chunk -> chunk.events().forEach(it -> visitor.visitIfLarge(it.pair())));
  }

  /// All chunks, the oldest first.
  List<Chunk> chunks() {
    List<Chunk> chunks = new ArrayList<>(full.values());
    chunks.add(open);
    return chunks;
  }

  /// The same history, which may become long.
  KeyHistory asLong() {
    return isLong
        ? this
        : new KeyHistory(full, open, packed, checkpoints, recentEvents, bytes, heapBytes, true);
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
    for (Chunk chunk : full.values()) {
      dropped += chunk.heapBytes();
      if (dropped > heapBytes / 2) {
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
    boolean begins = open.isFull();
    Chunk longer = (begins ? Chunk.startingAt(last) : open).with(events);
    return withOpen(longer, begins).counting(last, before, events.size()).bounded(bytesMax);
  }

  private KeyHistory bounded(long bytesMax) {
    long max = bytesMax > 0 ? bytesMax : isLong ? LONG_BYTES_MAX : SHORT_BYTES_MAX;
    KeyHistory left = this;
    while (left.bytes > max && !left.full.isEmpty()) {
      Chunk dropped = left.full.firstEntry().getValue();
      Lengths size =
          new Lengths(left.bytes - dropped.bytes(), left.heapBytes - dropped.heapBytes());
      left = keeping(left.full.minusFirstEntry(), open, size);
    }
    return left;
  }

  /// The history with only these chunks.
  private KeyHistory keeping(TreePMap<Long, Chunk> older, Chunk last, Lengths size) {
    long first = older.isEmpty() ? last.start() : older.firstKey();
    return new KeyHistory(
        older,
        last,
        packed.since(first),
        checkpoints.tailMap(first),
        recentEvents,
        size.all(),
        size.inHeap(),
        isLong);
  }

  /// The last chunk that begins at a revision or before it.
  private Chunk chunkOf(long revision) {
    return revision >= open.start() ? open : full.floorEntry(revision).getValue();
  }

  /// The keys of a range at a revision that is not older than [#first].
  ///
  /// @param newest all keys after the last event
  Collection<KeyValue> at(long revision, KeyRange range, KeyTree newest) {
    return revision < packed.end()
        ? packed.at(revision, range)
        : undoneTo(revision, range, newest).in(range);
  }

  /// A tree whose keys within a range are those of a revision that is not packed.
  KeyTree undoneTo(long revision, KeyRange range, KeyTree newest) {
    Map.Entry<Long, KeyTree> checkpoint = checkpoints.ceilingEntry(revision);
    KeyTree keys = checkpoint == null ? newest : checkpoint.getValue();
    long later = checkpoint == null ? open.end() : checkpoint.getKey();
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

  /// Drops everything before a revision. This frees the memory of values that only older revisions
  /// have.
  KeyHistory since(long revision) {
    Chunk old = chunkOf(revision);
    Chunk rest = Chunk.startingAt(revision).with(eventsAfter(revision, KeyRange.ALL));
    if (revision < packed.end()) {
      rest = rest.withoutEvents();
    }
    if (revision >= open.start()) {
      return keeping(TreePMap.empty(), rest, new Lengths(rest.bytes(), rest.heapBytes()));
    }
    TreePMap<Long, Chunk> left = full.tailMap(old.start(), false).plus(revision, rest);
    Lengths size = new Lengths(open.bytes(), open.heapBytes());
    for (Chunk chunk : left.values()) {
      size = new Lengths(size.all() + chunk.bytes(), size.inHeap() + chunk.heapBytes());
    }
    return keeping(left, open, size);
  }

  /// The events after a revision that is not older than [#first], up to the end of a chunk; empty
  /// if there are none. Events of other keys than the wanted ones may be missing, except for the
  /// last.
  List<KeyChange> eventsAfter(long revision, KeyRange wanted) {
    Chunk chunk = chunkOf(revision);
    return revision < packed.end()
        ? packed.events(revision, chunk.end(), wanted)
        : chunk.events().subList(chunk.after(revision), chunk.events().size());
  }

  /// The new pairs of a chunk's events, for a snapshot. They may lack their creation and version.
  List<KeyValue> writesOf(Chunk chunk) {
    return chunk.start() < packed.end()
        ? packed.writes(chunk.start(), chunk.end())
        : chunk.events().stream().map(KeyChange::pair).toList();
  }
}
