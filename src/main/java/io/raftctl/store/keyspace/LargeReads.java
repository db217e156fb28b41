package io.raftctl.store.keyspace;

import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.stream.Stream;

/// Finds out whether a request may read values from the disk, without reading any. For a range of
/// keys, it assumes so instead of looking at each key.
final class LargeReads {
  private LargeReads() {}

  static boolean occur(Request request, KeyTree pairs) {
    return switch (request) {
      case Request.Range range ->
          returnsOrSortsValues(range) && (range.revision() > 0 || mayBeLarge(range.keys(), pairs));
      case Request.Put put -> put.previous() && mayBeLarge(KeyRange.key(put.key()), pairs);
      case Request.DeleteRange delete -> delete.previous() && mayBeLarge(delete.keys(), pairs);
      case Request.Txn txn ->
          compares(txn, pairs)
              || Branch.of(txn, pairs).flat().stream().anyMatch(it -> occur(it, pairs));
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
  private static boolean compares(Request.Txn txn, KeyTree pairs) {
    return txn.compares().stream()
            .anyMatch(it -> it.target() == Request.Target.VALUE && mayBeLarge(it.keys(), pairs))
        || Stream.concat(txn.success().stream(), txn.failure().stream())
            .anyMatch(it -> it instanceof Request.Txn inner && compares(inner, pairs));
  }

  private static boolean mayBeLarge(KeyRange keys, KeyTree pairs) {
    KeyValue pair = pairs.get(keys.start());
    return !keys.isSingleKey() || (pair != null && pair.isLarge());
  }
}
