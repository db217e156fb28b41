package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The older part of a long [KeyHistory], in which an event is no object. It is immutable.
///
/// Each pair is stored once: with the event that has replaced it, or in `keys`. So a compaction
/// only drops blocks. The new pair of an event is the previous pair of the next event of its key.
///
/// @param blocks the oldest first. The first one may begin with compacted events
/// @param end the revision after which the events are not packed
/// @param keys all keys at that revision
record PackedHistory(List<EventBlock> blocks, long end, KeyTree keys) {
  static final PackedHistory NONE = new PackedHistory(List.of(), 0, KeyTree.EMPTY);

  /// Adds the next events. They must be committed, because earlier blocks will refer to them.
  PackedHistory with(
      List<KeyChange> events, HistoryPacking.StoredValues stored, long newEnd, KeyTree newKeys) {
    long number = endNumber();
    List<EventBlock> more = new ArrayList<>(blocks);
    if (!events.isEmpty()) {
      more.add(new EventBlock(number, events, stored));
    }
    PackedHistory longer = new PackedHistory(more, newEnd, newKeys);
    for (KeyChange event : events) {
      KeyValue old = event.previous();
      if (old != null) {
        more.get(longer.indexAfter(old.modRevision() - 1)).link(old, number);
      }
      number++;
    }
    return longer;
  }

  private long endNumber() {
    return blocks.isEmpty() ? 0 : blocks.getLast().endNumber();
  }

  private int indexAfter(long revision) {
    return BinarySearch.first(blocks.size(), index -> blocks.get(index).lastRevision() > revision);
  }

  private List<EventBlock> blocksAfter(long revision) {
    return blocks.subList(indexAfter(revision), blocks.size());
  }

  /// Drops the blocks that have no event after a revision.
  PackedHistory since(long revision) {
    if (revision >= end) {
      return NONE;
    }
    return indexAfter(revision) == 0
        ? this
        : new PackedHistory(List.copyOf(blocksAfter(revision)), end, keys);
  }

  /// The events after one revision up to another one, which must be in the same block. It leaves
  /// out those of other keys, except for the last event.
  List<KeyChange> events(long after, long last, KeyRange wanted) {
    if (after >= last) {
      return List.of();
    }
    EventBlock block = blocks.get(indexAfter(after));
    int[] rows = block.rowsOf(after, last, wanted);
    List<KeyValue> pairs = newPairs(block, rows);
    List<KeyChange> events = new ArrayList<>(rows.length);
    for (int at = 0; at < rows.length; at++) {
      events.add(new KeyChange(pairs.get(at), block.previous(rows[at])));
    }
    return events;
  }

  /// The new pairs of the same events, for all keys.
  List<KeyValue> writes(long after, long last) {
    if (after >= last) {
      return List.of();
    }
    EventBlock block = blocks.get(indexAfter(after));
    return newPairs(block, block.rowsOf(after, last, KeyRange.ALL));
  }

  private List<KeyValue> newPairs(EventBlock block, int[] rows) {
    @Nullable EventBlock[] later = new EventBlock[rows.length];
    for (int at = 0; at < rows.length; at++) {
      later[at] = blockOf(block.successor(rows[at]));
    }
    block.prefetchSuccessors(rows, later);
    List<KeyValue> pairs = new ArrayList<>(rows.length);
    for (int at = 0; at < rows.length; at++) {
      KeyValue pair = block.newPair(rows[at], later[at]);
      pairs.add(pair != null ? pair : Objects.requireNonNull(keys.get(block.key(rows[at]))));
    }
    return pairs;
  }

  /// The block with the event of this number; null if that is not packed.
  private @Nullable EventBlock blockOf(long number) {
    return number >= endNumber()
        ? null
        : blocks.get(
            BinarySearch.first(blocks.size(), index -> blocks.get(index).firstNumber() > number)
                - 1);
  }

  /// The keys of a range at a revision before [#end].
  Collection<KeyValue> at(long revision, KeyRange range) {
    if (!range.isSingleKey()) {
      return new PackedRange(revision, range, blocksAfter(revision), keys.in(range));
    }
    KeyValue pair = get(range.start(), revision);
    return pair == null ? List.of() : List.of(pair);
  }

  private @Nullable KeyValue get(Bytes key, long revision) {
    KeyValue newest = keys.get(key);
    if (newest != null && newest.modRevision() <= revision) {
      return newest;
    }
    for (EventBlock block : blocksAfter(revision)) {
      int row = block.mayHavePairsAt(revision) ? block.nextRowOf(key, revision) : -1;
      if (row >= 0) {
        return block.hasPairAt(row, revision) ? block.previous(row) : null;
      }
    }
    return null;
  }
}
