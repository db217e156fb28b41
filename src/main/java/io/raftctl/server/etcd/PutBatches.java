package io.raftctl.server.etcd;

import io.grpc.Status;
import io.raftctl.node.ForwardTag;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.PutOutcome;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// Passes puts on to the relay of the leader.
final class PutBatches extends Batches<PutRequest, Result.Put> {
  /// A full batch of such puts has 1 MiB.
  private static final int PUT_BYTES_MAX = 4096;

  private final BiFunction<Forwarding, PutBatch, CompletableFuture<PutBatchReply>> relay;

  PutBatches(
      BiFunction<Forwarding, PutBatch, CompletableFuture<PutBatchReply>> relay, IoThread io) {
    super(io);
    this.relay = relay;
  }

  /// Whether a put and its reply are small enough for a batch.
  static boolean takes(Forwarding to, Request.Put put) {
    return takes(to)
        && !put.previous()
        && put.key().length() + put.value().length() <= PUT_BYTES_MAX;
  }

  @Override
  CompletableFuture<List<CompletableFuture<Result.Put>>> call(
      Forwarding to, List<Item<PutRequest, Result.Put>> batch) {
    PutBatch.Builder puts = PutBatch.newBuilder();
    for (Item<PutRequest, Result.Put> put : batch) {
      puts.addPuts(put.request());
      if (put.to().caller().tag() instanceof ForwardTag(long session, long term)) {
        puts.addSessions(session).setTerm(term);
      }
    }
    return relay
        .apply(to, puts.build())
        .thenApply(reply -> reply.getOutcomesList().stream().map(PutBatches::result).toList());
  }

  private static CompletableFuture<Result.Put> result(PutOutcome outcome) {
    if (outcome.hasReply()) {
      return CompletableFuture.completedFuture(ForwardedMessages.result(outcome.getReply()));
    }
    Status status =
        Status.fromCodeValue(outcome.getStatus()).withDescription(outcome.getDescription());
    return CompletableFuture.failedFuture(
        GrpcProblems.decode(NodeRefusal.refusal(status, outcome.getCode())));
  }
}
