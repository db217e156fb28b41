package io.raftctl.server.etcd;

import static io.raftctl.security.ClientRole.READ;
import static io.raftctl.security.ClientRole.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.ForwardTag;
import io.raftctl.proto.etcd.CompactionRequest;
import io.raftctl.proto.etcd.CompactionResponse;
import io.raftctl.proto.etcd.DeleteRangeRequest;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.etcd.RangeRequest;
import io.raftctl.proto.etcd.RangeResponse;
import io.raftctl.proto.etcd.TxnRequest;
import io.raftctl.proto.v1.FindEventsReply;
import io.raftctl.proto.v1.FindEventsRequest;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.PutOutcome;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.EventSearch;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.history.BlockCopy;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.grpc.NodeRefusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The methods that read and write keys, and the relay, which takes many puts in one call.
public final class KvMethods {
  /// etcd's server takes messages that are larger than the largest write by this much.
  private static final int MESSAGE_BYTES_MORE = 512 << 10;

  /// Well below the 4 MiB that gRPC's clients accept by default.
  private static final int CHUNK_BYTES = 1 << 20;

  /// The most bytes that the revisions, the version and the lease add to a key in a reply.
  private static final int KEY_OVERHEAD_BYTES = 64;

  private final StoreService store;
  private final EtcdIds ids;
  private final int requestBytesMax;

  /// @param requestBytesMax the largest write
  public KvMethods(StoreService store, EtcdIds ids, int requestBytesMax) {
    this.store = store;
    this.ids = ids;
    this.requestBytesMax = requestBytesMax;
  }

  /// A transaction needs the role `WRITE` only if it may write.
  public List<RpcMethod<?, ?>> all() {
    return List.of(
        RpcMethod.unary(RpcMethod.withViews(KVGrpc.getRangeMethod()), READ, this::range),
        RpcMethod.streaming(
            RpcMethod.withViews(KVGrpc.getRangeStreamMethod()), READ, this::rangeStream),
        RpcMethod.unary(KVGrpc.getPutMethod(), WRITE, this::put),
        RpcMethod.unary(RpcMethod.withViews(KVGrpc.getDeleteRangeMethod()), WRITE, this::delete),
        RpcMethod.unary(RpcMethod.withViews(KVGrpc.getTxnMethod()), READ, this::txn),
        RpcMethod.unary(KVGrpc.getCompactMethod(), WRITE, this::compact),
        RpcMethod.unary(RelayGrpc.getPutsMethod(), WRITE, this::puts),
        RpcMethod.blocking(
            RelayGrpc.getFindValuesMethod(),
            READ,
            (caller, request) -> ValueRequest.answer(store, caller, request)),
        RpcMethod.blocking(RelayGrpc.getFindEventsMethod(), READ, this::findEvents));
  }

  private FindEventsReply findEvents(Caller caller, FindEventsRequest request) {
    var wanted =
        new BlockCopy.Wanted(
            request.getFirstRevision(),
            request.getSkippedEvents(),
            request.getLastRevision(),
            request.getMaxValueLength());
    EventSearch.Found found = store.findEvents(caller, wanted);
    return FindEventsReply.newBuilder()
        .setEvents(ByteString.copyFrom(found.events().shared()))
        .setHasCompacted(found.hasCompacted())
        .build();
  }

  private CompletableFuture<Object> range(Caller caller, RangeRequest message) {
    return read(caller, message)
        .thenApply(result -> StoreReplies.range(ids.header(result.revision()), result));
  }

  private CompletableFuture<Result.Range> read(Caller caller, RangeRequest message) {
    Request range = StoreRequests.range(message);
    return message.getSerializable()
        ? store.readStale(caller, range, Result.Range.class)
        : store.execute(caller, range, Result.Range.class);
  }

  /// Sends the result of one read in chunks, so a compaction meanwhile does no harm.
  private Object rangeStream(Caller caller, RangeRequest message, RpcMethod.Sender<Object> client)
      throws InterruptedException {
    Result.Range result = Blocking.await(read(caller, message));
    Runnable requireAllowed =
        store.readGuard(caller, StoreRequests.keys(message.getKey(), message.getRangeEnd()));
    List<KeyValue> pairs = result.pairs();
    int from = 0;
    for (int to = chunkEnd(pairs, 0); to < pairs.size(); to = chunkEnd(pairs, from)) {
      client.send(StoreReplies.chunk(RangeResponse.getDefaultInstance(), pairs.subList(from, to)));
      requireAllowed.run();
      from = to;
    }
    RangeResponse last = StoreReplies.withoutKeys(ids.header(result.revision()), result);
    return StoreReplies.chunk(last, pairs.subList(from, pairs.size()));
  }

  /// A chunk has at least one key, if any is left.
  private static int chunkEnd(List<KeyValue> pairs, int from) {
    int to = from;
    for (long bytes = 0; to < pairs.size(); to++) {
      bytes += pairs.get(to).length() + KEY_OVERHEAD_BYTES;
      if (bytes > CHUNK_BYTES && to > from) {
        break;
      }
    }
    return to;
  }

  private CompletableFuture<PutResponse> put(Caller caller, PutRequest message) {
    requireSmall(message);
    return store
        .execute(caller, StoreRequests.put(message), Result.Put.class)
        .thenApply(result -> StoreReplies.put(ids.header(result.revision()), result));
  }

  private CompletableFuture<Object> delete(Caller caller, DeleteRangeRequest message) {
    requireSmall(message);
    return store
        .execute(caller, StoreRequests.delete(message), Result.DeleteRange.class)
        .thenApply(result -> StoreReplies.delete(ids.header(result.revision()), result));
  }

  private CompletableFuture<Object> txn(Caller caller, TxnRequest message) {
    Request.Txn txn = StoreRequests.txn(message);
    if (!txn.isReadOnly()) {
      requireSmall(message);
    }
    return (acceptsStaleReads(message)
            ? store.readStale(caller, txn, Result.Txn.class)
            : store.execute(caller, txn, Result.Txn.class))
        .thenApply(result -> StoreReplies.txn(ids.header(result.revision()), result));
  }

  /// Whether the transaction consists only of reads that accept stale keys.
  private static boolean acceptsStaleReads(TxnRequest message) {
    return message.getSuccessCount() + message.getFailureCount() > 0
        && Stream.concat(message.getSuccessList().stream(), message.getFailureList().stream())
            .allMatch(it -> it.hasRequestRange() && it.getRequestRange().getSerializable());
  }

  private CompletableFuture<CompactionResponse> compact(Caller caller, CompactionRequest message) {
    return store
        .execute(caller, new Request.Compact(message.getRevision()), Result.Compact.class)
        .thenApply(
            done -> CompactionResponse.newBuilder().setHeader(ids.header(done.revision())).build());
  }

  /// The store would refuse the write too, but etcd has another error for such a message.
  private void requireSmall(Message message) {
    int bytes = message.getSerializedSize();
    int bytesMax = requestBytesMax + MESSAGE_BYTES_MORE;
    if (bytes > bytesMax) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              "grpc: received message larger than max (%d vs. %d)".formatted(bytes, bytesMax))
          .asRuntimeException();
    }
  }

  /// Answers the puts that another node has passed on together ([PutBatches]).
  private CompletableFuture<PutBatchReply> puts(Caller caller, PutBatch batch) {
    List<PutRequest> puts = batch.getPutsList();
    if (puts.isEmpty()
        || puts.size() > Batches.REQUESTS_MAX
        || puts.stream().anyMatch(PutRequest::getPrevKv)) {
      String rule = "a batch has 1 to " + Batches.REQUESTS_MAX + " puts, and none with prev_kv";
      throw new RequestException(ErrorCode.INVALID, rule, "use KV.Put");
    }
    Caller withoutId = caller.withWriteId(null);
    List<CompletableFuture<PutOutcome>> outcomes = new ArrayList<>(puts.size());
    for (int position = 0; position < puts.size(); position++) {
      Caller client =
          withoutId.withTag(
              position < batch.getSessionsCount()
                  ? new ForwardTag(batch.getSessions(position), batch.getTerm())
                  : null);
      Request.Put put = StoreRequests.put(puts.get(position));
      outcomes.add(store.execute(client, put, Result.Put.class).handle(this::outcome));
    }
    return CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            PutBatchReply.newBuilder()
                .addAllOutcomes(outcomes.stream().map(CompletableFuture::join).toList())
                .build());
  }

  private PutOutcome outcome(Result.Put result, @Nullable Throwable failure) {
    if (failure == null) {
      PutResponse reply = StoreReplies.put(ids.header(result.revision()), result);
      return PutOutcome.newBuilder().setReply(reply).build();
    }
    StatusRuntimeException error = GrpcProblems.encode(failure, ClientApi.ETCD);
    return PutOutcome.newBuilder()
        .setStatus(error.getStatus().getCode().value())
        .setDescription(Objects.toString(error.getStatus().getDescription(), ""))
        .setCode(NodeRefusal.code(error))
        .build();
  }
}
