package io.raftctl.server.etcd;

import com.google.protobuf.ByteString;
import io.raftctl.node.values.LostValue;
import io.raftctl.proto.v1.FindValuesReply;
import io.raftctl.proto.v1.FindValuesRequest;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.ValueSearch;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Asks a peer for lost values.
final class ValueRequest {
  private ValueRequest() {}

  /// The peer's side.
  static FindValuesReply answer(StoreService store, Caller caller, FindValuesRequest request) {
    ValueSearch.Found found =
        store.findValues(
            caller,
            request.getValuesList().stream()
                .map(it ->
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

  static CompletableFuture<ValueSearch.Found> send(
      EtcdLink link, Forwarding to, List<LostValue> wanted) {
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
        .thenApply(reply ->
            new ValueSearch.Found(
                reply.getCopiesList().stream().map(StoreRequests::bytes).toList(),
                reply.getHasCompacted()));
  }
}
