package io.raftctl.store.request;

import io.raftctl.statemachine.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a [Request].
public sealed interface Result extends Reply.Typed {
  /// The estimated memory of a key in a reply, without its text and its value.
  long KEY_BYTES = 100;

  /// The result in the reply to a request. The reply to a repeated request comes from its session,
  /// and is read from the stored form.
  ///
  /// @throws StoreException if the request was refused
  /// @throws IllegalArgumentException if it is the reply to a text command. The message is its text
  static Result of(Reply reply) throws StoreException {
    return switch (reply.typed()) {
      case Result result -> result;
      case StoreException.Code refusal -> throw new StoreException(refusal);
      case null, default -> ResultFormat.decode(reply);
    };
  }

  default Reply reply() {
    return Reply.typed(true, this);
  }

  @Override
  default String stored() {
    return ResultFormat.text(this);
  }

  /// The revision for the header of the reply. As in etcd, an inner transaction has none: 0.
  long revision();

  /// The estimated memory of the keys in a reply with this result.
  @Override
  default long bytes() {
    return switch (this) {
      case Range range -> bytes(range.pairs());
      case DeleteRange delete -> bytes(delete.previous());
      case Put put -> put.previous() == null ? 0 : bytes(List.of(put.previous()));
      case Txn txn -> txn.results().stream().mapToLong(Result::bytes).sum();
      case Compact _, LeaseGrant _, LeaseRevoke _, LeaseTimes _, Settings _ -> 0;
    };
  }

  private static long bytes(List<KeyValue> pairs) {
    return pairs.stream().mapToLong(pair -> KEY_BYTES + pair.length()).sum();
  }

  /// The length of the values in this result that are outside the heap.
  default long largeBytes() {
    return switch (this) {
      case Range range -> largeBytes(range.pairs());
      case DeleteRange delete -> largeBytes(delete.previous());
      case Put put -> put.previous() == null ? 0 : largeBytes(List.of(put.previous()));
      case Txn txn -> txn.results().stream().mapToLong(Result::largeBytes).sum();
      case Compact _, LeaseGrant _, LeaseRevoke _, LeaseTimes _, Settings _ -> 0;
    };
  }

  private static long largeBytes(List<KeyValue> pairs) {
    long bytes = 0;
    for (KeyValue pair : pairs) {
      bytes += pair.isLarge() ? pair.valueLength() : 0;
    }
    return bytes;
  }

  /// An equal result with all values in the heap; see [KeyValue#loaded].
  default Result loaded() {
    return switch (this) {
      case Range it -> new Range(it.revision(), loaded(it.pairs()), it.count(), it.more());
      case DeleteRange it -> new DeleteRange(it.revision(), it.deleted(), loaded(it.previous()));
      case Put it -> it.previous() == null ? it : new Put(it.revision(), it.previous().loaded());
      case Txn it ->
          new Txn(
              it.revision(), it.succeeded(), it.results().stream().map(Result::loaded).toList());
      case Compact _, LeaseGrant _, LeaseRevoke _, LeaseTimes _, Settings _ -> this;
    };
  }

  private static List<KeyValue> loaded(List<KeyValue> pairs) {
    return pairs.stream().map(KeyValue::loaded).toList();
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

  record Settings(long revision) implements Result {}
}
