package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.stream.Stream;

/// Finds out whether a request may read values from the disk, without reading any. For a range of
/// keys, it assumes so instead of looking at each key.
///
/// @param hasLargeValues false if only the history has values on the disk
record LargeReads(KeyTree pairs, boolean hasLargeValues) {

  boolean occur(Request request) {
    return switch (request) {
      // Even without values, a search in a long history is too much work for a turn.
      case Request.Range range ->
          range.revision() > 0 || (returnsOrSortsValues(range) && mayBeLarge(range.keys()));
      case Request.Put put -> put.previous() && mayBeLarge(KeyRange.key(put.key()));
      case Request.DeleteRange delete -> delete.previous() && mayBeLarge(delete.keys());
      case Request.Txn txn ->
          compares(txn) || Branch.of(txn, pairs).flat().stream().anyMatch(this::occur);
      case Request.Compact _,
          Request.LeaseGrant _,
          Request.LeaseRevoke _,
          Request.LeaseTimes _,
          Request.Settings _,
          Request.Alarm _ ->
          false;
    };
  }

  private static boolean returnsOrSortsValues(Request.Range range) {
    return !range.countOnly()
        && (!range.keysOnly() || range.sort().target() == Request.Target.VALUE);
  }

  /// Whether a transaction, or any inner one, may compare a large value.
  private boolean compares(Request.Txn txn) {
    return txn.compares().stream()
            .anyMatch(it -> it.target() == Request.Target.VALUE && mayBeLarge(it.keys()))
        || Stream.concat(txn.success().stream(), txn.failure().stream())
            .anyMatch(it -> it instanceof Request.Txn inner && compares(inner));
  }

  private boolean mayBeLarge(KeyRange keys) {
    if (!hasLargeValues) {
      return false;
    }
    KeyValue pair = pairs.get(keys.start());
    return !keys.isSingleKey() || (pair != null && pair.isLarge());
  }
}
