package io.raftctl.server.etcd;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.RequestId;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.CompactionResponse;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.DeleteRangeResponse;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.KVGrpc.KVBlockingStub;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.RequestOp;
import io.raftctl.proto.etcd.ResponseHeader;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.etcd.TxnResponse;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.RequestFormat;
import io.raftctl.store.keyspace.RequestRules;
import io.raftctl.store.keyspace.Result;
import io.raftctl.store.keyspace.StoreException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads and writes keys.
///
/// Writes go through the log of the leader. Reads use the keys of the leader after it has confirmed
/// its leadership, or on request those of the node that was asked.
final class KvService extends KVGrpc.KVImplBase {
  /// The default limit for the keys in a reply, by [Result#bytes]. A node may have several replies
  /// to send. The limit is never below the size of the largest value.
  static final long REPLY_BYTES_MAX =
      Math.clamp(Runtime.getRuntime().maxMemory() / 8, 5 << 20, 1 << 30);

  private final ReplicatedStore store;
  private final LeaderCalls leader;
  private final PutBatches batches;
  private final EtcdSettings settings;
  private final long replyBytesMax;

  /// @param replyBytesMax the limit for the keys in the reply to a read
  KvService(
      ReplicatedStore store,
      LeaderCalls leader,
      PutBatches batches,
      EtcdSettings settings,
      long replyBytesMax) {
    this.store = store;
    this.leader = leader;
    this.batches = batches;
    this.settings = settings;
    this.replyBytesMax = replyBytesMax;
  }

  /// etcd's server takes messages that are larger than the largest write by this much.
  private static final int MESSAGE_BYTES_MORE = 512 << 10;

  /// A call of the service.
  ///
  /// @param type the type of the result
  /// @param convert creates the request; it may refuse the message
  /// @param stale whether the client accepts the keys of the node that it has asked
  /// @param reply creates the reply from the result
  /// @param there sends the message to the leader
  private record KvCall<R extends Result, A>(
      Message message,
      Class<R> type,
      Supplier<? extends Request> convert,
      boolean stale,
      BiFunction<ResponseHeader, R, A> reply,
      Function<KVBlockingStub, A> there) {}

  @Override
  public void range(RangeRequest message, StreamObserver<RangeResponse> client) {
    answer(
        new KvCall<>(
            message,
            Result.Range.class,
            () -> StoreRequests.range(message),
            message.getSerializable(),
            StoreReplies::range,
            leader -> leader.range(message)),
        client);
  }

  @Override
  public void put(PutRequest message, StreamObserver<PutResponse> client) {
    answer(
        new KvCall<>(
            message,
            Result.Put.class,
            () -> StoreRequests.put(message),
            false,
            StoreReplies::put,
            there -> there.put(message)),
        batches.batched(message),
        client);
  }

  @Override
  public void deleteRange(DeleteRangeRequest message, StreamObserver<DeleteRangeResponse> client) {
    answer(
        new KvCall<>(
            message,
            Result.DeleteRange.class,
            () -> StoreRequests.delete(message),
            false,
            StoreReplies::delete,
            leader -> leader.deleteRange(message)),
        client);
  }

  @Override
  public void txn(TxnRequest message, StreamObserver<TxnResponse> client) {
    answer(
        new KvCall<>(
            message,
            Result.Txn.class,
            () -> StoreRequests.txn(message),
            acceptsStaleReads(message),
            StoreReplies::txn,
            leader -> leader.txn(message)),
        client);
  }

  /// Whether the transaction consists only of reads that accept stale keys.
  private static boolean acceptsStaleReads(TxnRequest message) {
    return message.getSuccessCount() + message.getFailureCount() > 0
        && Stream.concat(message.getSuccessList().stream(), message.getFailureList().stream())
            .allMatch(KvService::acceptsStaleRead);
  }

  private static boolean acceptsStaleRead(RequestOp operation) {
    return operation.hasRequestRange() && operation.getRequestRange().getSerializable();
  }

  @Override
  public void compact(CompactionRequest message, StreamObserver<CompactionResponse> client) {
    answer(
        new KvCall<>(
            message,
            Result.Compact.class,
            () -> new Request.Compact(message.getRevision()),
            false,
            StoreReplies::compact,
            leader -> leader.compact(message)),
        client);
  }

  private <R extends Result, A> void answer(KvCall<R, A> call, StreamObserver<A> client) {
    answer(call, null, client);
  }

  private <R extends Result, A> void answer(
      KvCall<R, A> call, LeaderCalls.@Nullable Batched<A> batched, StreamObserver<A> client) {
    try {
      Request request = call.convert.get();
      RequestRules.check(request, settings.operationsMax());
      KeyAccess.check(CallAccess.current(), request);
      boolean quick = usesOneKey(request);
      boolean reads = KeyAccess.isReadOnly(request);
      KeySpace stale = call.stale ? store.staleKeys() : null;
      if (stale != null) {
        store.countRead();
        leader.reply(() -> read(call, request, stale), quick, client);
        return;
      }
      leader.answer(
          new LeaderCalls.Request<>(
              reads,
              quick,
              reads ? reader(call, request) : writer(call, request),
              KVGrpc::newBlockingStub,
              call.there,
              batched),
          client);
    } catch (StoreException refusal) {
      client.onError(EtcdError.of(refusal.code()).toException());
    } catch (StatusRuntimeException refusal) {
      client.onError(refusal);
    }
  }

  private static boolean usesOneKey(Request request) {
    return request instanceof Request.Put
        || (request instanceof Request.Range range && range.keys().isSingleKey());
  }

  private <R extends Result, A> LeaderCalls.LocalAnswer<A> reader(
      KvCall<R, A> call, Request request) {
    return (timeout, done, failed) -> {
      store.countRead();
      Consumer<KeySpace> found = keys -> done.accept(() -> read(call, request, keys));
      if (call.message.equals(WatchStarts.QUESTION)) {
        store.readAsOfNow(timeout, found, failed);
      } else {
        store.read(timeout, found, failed);
      }
    };
  }

  /// Answers a request that only reads.
  ///
  /// @throws StatusRuntimeException if the reply needs too much memory
  private <R extends Result, A> A read(KvCall<R, A> call, Request request, KeySpace keys)
      throws StoreException {
    Result result = keys.apply(request).result();
    long bytes = result.bytes();
    if (bytes > replyBytesMax) {
      throw EtcdError.REPLY_TOO_LARGE.toException(
          "it needs %d MB of memory, and the limit is %d MB; read fewer keys at once"
              .formatted(bytes >> 20, replyBytesMax >> 20));
    }
    return reply(call, call.type.cast(result));
  }

  /// @throws StatusRuntimeException if the request is too large or concerns too many keys
  private <R extends Result, A> LeaderCalls.LocalAnswer<A> writer(
      KvCall<R, A> call, Request request) {
    byte[] command = RequestFormat.encode(request);
    if (command.length > settings.requestBytesMax()) {
      throw tooLarge(call.message);
    }
    KeySpace keys = store.keySpace();
    long count = keys == null ? 0 : keys.keysAtOnce(request);
    if (count > KeySpace.KEYS_AT_ONCE_MAX) {
      throw EtcdError.REQUEST_TOO_LARGE.toException(
          "it affects %d keys, and the limit is %d; use several requests"
              .formatted(count, KeySpace.KEYS_AT_ONCE_MAX));
    }
    RequestId id = WriteId.current();
    return KeyAccess.ifPermitted(
        store,
        request.attachedLeases(),
        (timeout, done, failed) ->
            store.submit(
                id,
                command,
                timeout,
                reply -> done.accept(() -> reply(call, StoreReplies.result(id, call.type, reply))),
                failed));
  }

  private StatusRuntimeException tooLarge(Message message) {
    int bytes = message.getSerializedSize();
    int bytesMax = settings.requestBytesMax() + MESSAGE_BYTES_MORE;
    return bytes > bytesMax
        ? Status.RESOURCE_EXHAUSTED
            .withDescription(
                "grpc: received message larger than max (%d vs. %d)".formatted(bytes, bytesMax))
            .asRuntimeException()
        : EtcdError.REQUEST_TOO_LARGE.toException();
  }

  private <R extends Result, A> A reply(KvCall<R, A> call, R result) {
    return call.reply.apply(store.header(result.revision()), result);
  }
}
