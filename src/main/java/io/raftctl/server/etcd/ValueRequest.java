package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.api.EtcdError;
import io.raftctl.node.values.LostValue;
import io.raftctl.proto.etcd.KVGrpc;
import io.raftctl.proto.v1.FindValuesReply;
import io.raftctl.proto.v1.FindValuesRequest;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.ValueSearch;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Asks a peer for lost values. A peer before release 0.6.0 gets a stale read for each of them.
final class ValueRequest {
  private static final int READS_AT_ONCE = 128;

  private final EtcdLink link;
  private final Forwarding to;
  private final List<LostValue> wanted;
  private final KeySpace own;
  private volatile boolean hasCompacted;

  ValueRequest(EtcdLink link, Forwarding to, List<LostValue> wanted, KeySpace own) {
    this.link = link;
    this.to = to;
    this.wanted = wanted;
    this.own = own;
  }

  /// The peer's side.
  static FindValuesReply answer(StoreService store, Caller caller, FindValuesRequest request) {
    ValueSearch.Found found =
        store.findValues(
            caller,
            request.getValuesList().stream()
                .map(
                    it ->
                        new LostValue(
                            StoreRequests.bytes(it.getKey()),
                            it.getRevision(),
                            it.getLength(),
                            it.getChecksum()))
                .toList());
    FindValuesReply.Builder reply =
        FindValuesReply.newBuilder().setHasCompacted(found.hasCompacted());
    found.copies().forEach(copy -> reply.addCopies(ByteString.copyFrom(copy.shared())));
    return reply.build();
  }

  CompletableFuture<ValueSearch.Found> send() {
    FindValuesRequest.Builder request = FindValuesRequest.newBuilder();
    for (LostValue value : wanted) {
      request
          .addValuesBuilder()
          .setKey(ByteString.copyFrom(value.key().shared()))
          .setRevision(value.revision())
          .setLength(value.length())
          .setChecksum(value.checksum());
    }
    return link.send(to, RelayGrpc.getFindValuesMethod(), request.build())
        .thenApply(
            reply ->
                new ValueSearch.Found(
                    reply.getCopiesList().stream().map(StoreRequests::bytes).toList(),
                    reply.getHasCompacted()))
        .exceptionallyCompose(_ -> readEach());
  }

  private CompletableFuture<ValueSearch.Found> readEach() {
    List<CompletableFuture<Bytes>> reads = new ArrayList<>();
    for (LostValue value : wanted) {
      // A peer that has compacted more may have the value at a later revision. 0 is its newest.
      List<Long> revisions =
          List.of(Math.max(value.revision(), own.compactedRevision()), own.revision(), 0L);
      reads.add(
          reads.size() < READS_AT_ONCE
              ? read(value, revisions)
              : reads.get(reads.size() - READS_AT_ONCE).thenCompose(_ -> read(value, revisions)));
    }
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ ->
                new ValueSearch.Found(
                    reads.stream().map(CompletableFuture::join).toList(), hasCompacted));
  }

  private CompletableFuture<Bytes> read(LostValue value, List<Long> revisions) {
    if (revisions.isEmpty()) {
      return CompletableFuture.completedFuture(Bytes.EMPTY);
    }
    Request.Range range = Request.Range.of(KeyRange.key(value.key())).at(revisions.getFirst());
    var request = ForwardedMessages.range(range).toBuilder().setSerializable(true).build();
    return link.send(to, KVGrpc.getRangeMethod(), request)
        .thenApply(
            reply ->
                reply.getKvsCount() == 0
                    ? Bytes.EMPTY
                    : StoreRequests.bytes(reply.getKvs(0).getValue()))
        .exceptionallyCompose(this::withoutRevision)
        .thenCompose(
            copy ->
                value.matches(copy)
                    ? CompletableFuture.completedFuture(copy)
                    : read(value, revisions.subList(1, revisions.size())));
  }

  private CompletableFuture<Bytes> withoutRevision(Throwable failure) {
    if (is(failure, EtcdError.COMPACTED)) {
      hasCompacted = true;
    } else if (!is(failure, EtcdError.FUTURE_REVISION)) {
      return CompletableFuture.failedFuture(failure);
    }
    return CompletableFuture.completedFuture(Bytes.EMPTY);
  }

  private static boolean is(Throwable failure, EtcdError error) {
    return RequestException.unwrap(failure) instanceof RequestException problem
        && problem.problem().etcdError() == error;
  }
}
