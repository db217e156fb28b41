package io.raftctl.server.etcd;

import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.transport.grpc.IoThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Passes renewals of leases on to the leader, as the requests of one stream of `LeaseKeepAlive`.
final class RenewalBatches extends Batches<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
  private final BiFunction<
          Forwarding, List<LeaseKeepAliveRequest>, CompletableFuture<List<LeaseKeepAliveResponse>>>
      stream;

  RenewalBatches(
      BiFunction<
              Forwarding,
              List<LeaseKeepAliveRequest>,
              CompletableFuture<List<LeaseKeepAliveResponse>>>
          stream,
      IoThread io) {
    super(io);
    this.stream = stream;
  }

  @Override
  CompletableFuture<List<CompletableFuture<LeaseKeepAliveResponse>>> call(
      Forwarding to, List<Item<LeaseKeepAliveRequest, LeaseKeepAliveResponse>> batch) {
    return stream
        .apply(to, batch.stream().map(Item::request).toList())
        .thenApply(replies -> replies.stream().map(CompletableFuture::completedFuture).toList());
  }
}
