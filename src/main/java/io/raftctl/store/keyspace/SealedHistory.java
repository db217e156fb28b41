package io.raftctl.store.keyspace;

import io.raftctl.store.history.BinarySearch;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.history.SealedRange;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The older part of a long [KeyHistory], whose events are in blocks. It is immutable.
///
/// @param blocks the oldest first. The first one may begin with compacted events
/// @param end the revision after which the events are not sealed
/// @param keys all keys at that revision
/// @param heapBytes the computed size of the blocks in the heap
record SealedHistory(List<HistoryBlock> blocks, long end, KeyTree keys, long heapBytes) {
  static final SealedHistory NONE = new SealedHistory(List.of(), 0, KeyTree.EMPTY);

  /// The memory of the objects of a pair that is read from a block, without its key.
  private static final int PAIR_BYTES = 104;

  SealedHistory(List<HistoryBlock> blocks, long end, KeyTree keys) {
    this(blocks, end, keys, blocks.stream().mapToLong(HistoryBlock::residentBytes).sum());
  }

  private int indexAfter(long revision) {
    return BinarySearch.first(blocks.size(), index -> blocks.get(index).end() > revision);
  }

  private List<HistoryBlock> blocksAfter(long revision) {
    return blocks.subList(indexAfter(revision), blocks.size());
  }

  /// The block with the next event after a revision.
  HistoryBlock blockAfter(long revision) {
    return blocks.get(indexAfter(revision));
  }

  /// Drops the blocks that have no event after a revision.
  SealedHistory since(long revision) {
    if (revision >= end) {
      return NONE;
    }
    return indexAfter(revision) == 0
        ? this
        : new SealedHistory(List.copyOf(blocksAfter(revision)), end, keys);
  }

  /// The keys of a range at a revision before [#end].
  Collection<KeyValue> at(long revision, KeyRange range) {
    if (!range.isSingleKey()) {
      return new SealedRange(revision, range, blocksAfter(revision), keys.in(range));
    }
    KeyValue pair = get(range.start(), revision);
    return pair == null ? List.of() : List.of(pair);
  }

  private @Nullable KeyValue get(Bytes key, long revision) {
    KeyValue newest = keys.get(key);
    if (newest != null && newest.modRevision() <= revision) {
      return newest;
    }
    for (HistoryBlock block : blocksAfter(revision)) {
      KeyValue pair = block.replacedPair(key, revision);
      if (pair != null) {
        return pair;
      }
    }
    return null;
  }

  /// The memory that an iterator of [#at] needs.
  long readerBytes(long revision) {
    return blocksAfter(revision).stream().mapToLong(it -> it.readerBytes(revision)).sum();
  }

  /// The estimated memory of each pair that it returns.
  int pairBytes(long revision) {
    return PAIR_BYTES
        + blocksAfter(revision).stream().mapToInt(HistoryBlock::entryBytes).max().orElse(0);
  }
}
