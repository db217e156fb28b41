package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.Map;

/// Estimates the memory that a read allocates, so that it can be reserved before the read runs. For
/// a sealed revision, the estimate may wait for the disk.
public final class ReadMemory {
  /// A place in a list. The pair itself is shared with the store.
  private static final int REFERENCE_BYTES = 8;

  /// The same with a copy of the pair, which lacks the value.
  private static final int COPY_BYTES = 64;

  /// The copy of a leaf of a [KeyTree], with its share of the branches.
  private static final int LEAF_BYTES = 200;

  private ReadMemory() {}

  /// The memory of the result, and of the search for it.
  public static long of(KeySpace space, Request request) {
    return switch (request) {
      case Request.Range range -> ofRange(space, range);
      case Request.Txn txn ->
          COPY_BYTES * space.keysAtOnce(txn)
              + Math.max(ofOldRanges(space, txn.success()), ofOldRanges(space, txn.failure()));
      default -> COPY_BYTES * space.keysAtOnce(request);
    };
  }

  /// The memory for passing over all keys of a revision, without keeping them.
  public static long ofScan(KeySpace space, long revision) {
    return ofRange(space, Request.Range.count(KeyRange.ALL).at(revision));
  }

  private static long ofOldRanges(KeySpace space, List<Request.Operation> operations) {
    return operations.stream()
        .filter(it ->
            it instanceof Request.Txn || (it instanceof Request.Range range && isOld(space, range)))
        .mapToLong(it -> of(space, it))
        .sum();
  }

  private static boolean isOld(KeySpace space, Request.Range range) {
    long revision = range.revision();
    return revision > 0
        && revision >= space.history().first()
        && revision < space.revision()
        && !space.history().lacksKeysAt(revision);
  }

  private static long ofRange(KeySpace space, Request.Range range) {
    int pairBytes = range.keysOnly() ? COPY_BYTES : REFERENCE_BYTES;
    if (range.keys().isSingleKey()) {
      return pairBytes;
    }
    if (!isOld(space, range)) {
      return pairBytes * RangeReader.keysHeld(range, space.pairs(range.keys()).size());
    }
    long revision = range.revision();
    KeyHistory history = space.history();
    SealedHistory sealed = history.sealed();
    if (revision < sealed.end()) {
      // A limit makes it unnecessary to count.
      long held = RangeReader.keysHeld(range, Integer.MAX_VALUE);
      held =
          held > space.pairs(range.keys()).size()
              ? RangeReader.keysHeld(range, sealed.at(revision, range.keys()).size())
              : held;
      return sealed.readerBytes(revision) + (pairBytes + sealed.pairBytes(revision)) * held;
    }
    Map.Entry<Long, KeyTree> tree = history.nextTree(revision, space.pairs());
    long keys = tree.getValue().in(range.keys()).size();
    long undone = history.eventsBetween(revision, tree.getKey());
    long leaves = Math.min(undone, 1 + 2 * keys / KeyTree.SLOTS_MAX);
    return LEAF_BYTES * leaves + pairBytes * RangeReader.keysHeld(range, keys + undone);
  }
}
