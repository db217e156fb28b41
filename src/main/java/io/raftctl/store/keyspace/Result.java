package io.raftctl.store.keyspace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a [Request].
public sealed interface Result {
  /// The estimated memory of a key in a reply, without its text and its value.
  long KEY_BYTES = 100;

  /// The revision for the header of the reply. As in etcd, an inner transaction has none: 0.
  long revision();

  /// The estimated memory of the keys in a reply with this result.
  default long bytes() {
    return switch (this) {
      case Range range -> bytes(range.pairs());
      case DeleteRange delete -> bytes(delete.previous());
      case Put put -> put.previous() == null ? 0 : bytes(List.of(put.previous()));
      case Txn txn -> txn.results().stream().mapToLong(Result::bytes).sum();
      case Compact _, LeaseGrant _, LeaseRevoke _, LeaseTimes _ -> 0;
    };
  }

  private static long bytes(List<KeyValue> pairs) {
    return pairs.stream().mapToLong(pair -> KEY_BYTES + pair.length()).sum();
  }

  /// @param count the number of keys in the range, without regard to limit and bounds
  /// @param more whether the limit has left out keys
  record Range(long revision, List<KeyValue> pairs, long count, boolean more) implements Result {}

  /// @param previous null if the key did not exist or was not requested
  record Put(long revision, @Nullable KeyValue previous) implements Result {}

  /// @param previous the deleted keys, if they were requested
  record DeleteRange(long revision, long deleted, List<KeyValue> previous) implements Result {}

  /// @param succeeded whether all comparisons held
  /// @param results one for each operation that ran
  record Txn(long revision, boolean succeeded, List<Result> results) implements Result {}

  record Compact(long revision) implements Result {}

  record LeaseGrant(long revision, long id, long ttlSeconds) implements Result {}

  record LeaseRevoke(long revision) implements Result {}

  record LeaseTimes(long revision) implements Result {}
}
