package io.raftctl.server.etcd;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.ErrorCode;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.PutOutcome;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.NodeRefusal;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/// Answers the puts that another node has passed on together ([PutBatches]).
final class RelayService extends RelayGrpc.RelayImplBase {
  static final int PUTS_MAX = 256;

  private final KvService kv;

  RelayService(KvService kv) {
    this.kv = kv;
  }

  @Override
  public void puts(PutBatch batch, StreamObserver<PutBatchReply> node) {
    List<PutRequest> puts = batch.getPutsList();
    if (puts.isEmpty() || puts.size() > PUTS_MAX || puts.stream().anyMatch(PutRequest::getPrevKv)) {
      String rule = "a batch has 1 to " + PUTS_MAX + " puts, and none with prev_kv";
      node.onError(new RequestException(ErrorCode.INVALID, rule, "use KV.Put").toException());
      return;
    }
    if (node instanceof ServerCallStreamObserver<PutBatchReply> call) {
      // Without a handler, an answer to a node that is gone would throw an exception.
      call.setOnCancelHandler(() -> {});
    }
    Outcomes outcomes = new Outcomes(puts.size(), node);
    for (int i = 0; i < puts.size(); i++) {
      kv.put(puts.get(i), new OnePut(outcomes, i));
    }
  }

  /// Collects the outcomes of a batch from any threads, and sends them when all are there.
  private static final class Outcomes {
    private final PutOutcome[] all;
    private final AtomicInteger missing;
    private final StreamObserver<PutBatchReply> node;

    Outcomes(int count, StreamObserver<PutBatchReply> node) {
      this.all = new PutOutcome[count];
      this.missing = new AtomicInteger(count);
      this.node = node;
    }

    void set(int position, PutOutcome.Builder outcome) {
      all[position] = outcome.build();
      if (missing.decrementAndGet() == 0) {
        node.onNext(PutBatchReply.newBuilder().addAllOutcomes(Arrays.asList(all)).build());
        node.onCompleted();
      }
    }
  }

  private record OnePut(Outcomes outcomes, int position) implements StreamObserver<PutResponse> {
    @Override
    public void onNext(PutResponse reply) {
      outcomes.set(position, PutOutcome.newBuilder().setReply(reply));
    }

    @Override
    public void onError(Throwable failure) {
      Status status = Status.fromThrowable(failure);
      outcomes.set(
          position,
          PutOutcome.newBuilder()
              .setStatus(status.getCode().value())
              .setDescription(Objects.toString(status.getDescription(), ""))
              .setCode(NodeRefusal.code(failure)));
    }

    @Override
    public void onCompleted() {}
  }
}
