package io.raftctl.server.etcd;

import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.etcd.PutResponse;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.PutOutcome;
import io.raftctl.proto.v1.RelayGrpc;
import io.raftctl.security.Permissions;
import io.raftctl.server.etcd.LeaderCalls.Batched;
import io.raftctl.server.etcd.LeaderCalls.LeaderReply;
import io.raftctl.service.PeerChannels;
import io.raftctl.service.PeerChannels.NoAnswerException;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Passes the puts of many clients on to the leader in one call ([RelayService]). A call for each
/// put would cost both nodes more than the put itself.
///
/// Puts that arrive together travel together. While many puts are under way, new ones also wait for
/// the next answer of the leader, but for at most [#WAIT_MAX].
final class PutBatches {
  /// With fewer puts under way, the node is not busy, so waiting would only add latency.
  private static final int BUSY_PUTS = 8;

  private static final Duration WAIT_MAX = Duration.ofMillis(2);

  /// A full batch of such puts has 1 MiB.
  private static final int PUT_BYTES_MAX = 4096;

  private record Put(
      Address leader,
      PutRequest request,
      Deadline deadline,
      Consumer<LeaderReply<PutResponse>> done) {}

  private final PeerChannels peers;
  private final IoThread io;

  // Only the thread `io` uses the fields below.

  /// The next batch. All its puts are for the same leader.
  private List<Put> waiting = new ArrayList<>();

  private int underWay;

  /// The number of batches so far.
  private long sent;

  PutBatches(PeerChannels peers, IoThread io) {
    this.peers = peers;
    this.io = io;
  }

  /// The way to pass on the put in a batch; null if the put or its reply may be too large for one.
  /// It sends the put at most once, and answers on the thread `io`, by the latest deadline of the
  /// batch. Any thread may call.
  @Nullable Batched<PutResponse> batched(PutRequest request) {
    if (request.getPrevKv() || request.getSerializedSize() > PUT_BYTES_MAX) {
      return null;
    }
    return (leader, deadline, done) ->
        io.execute(() -> add(new Put(leader, request, deadline, done)));
  }

  private void add(Put put) {
    if (!waiting.isEmpty() && !waiting.getFirst().leader.equals(put.leader)) {
      send(sent);
    }
    waiting.add(put);
    long number = sent;
    if (waiting.size() == RelayService.PUTS_MAX) {
      send(number);
    } else if (waiting.size() == 1 && underWay < BUSY_PUTS) {
      io.execute(() -> send(number));
    } else if (waiting.size() == 1) {
      io.schedule(WAIT_MAX, () -> send(number));
    }
  }

  /// Sends the batch with this number, unless it is sent already or empty.
  private void send(long number) {
    if (number != sent || waiting.isEmpty()) {
      return;
    }
    List<Put> batch = waiting;
    waiting = new ArrayList<>();
    sent++;
    underWay += batch.size();
    PutBatch.Builder puts = PutBatch.newBuilder();
    Deadline latest = batch.getFirst().deadline;
    for (Put put : batch) {
      puts.addPuts(put.request);
      latest = latest.isBefore(put.deadline) ? put.deadline : latest;
    }
    peers.send(
        batch.getFirst().leader,
        latest,
        RelayGrpc::newStub,
        (leader, answer) -> PassedOn.mark(Permissions.ALL, leader).puts(puts.build(), answer),
        new Outcomes(batch));
  }

  /// Takes the answer of the leader to a batch.
  private final class Outcomes implements StreamObserver<PutBatchReply> {
    private final List<Put> batch;
    private List<PutOutcome> outcomes = List.of();

    Outcomes(List<Put> batch) {
      this.batch = batch;
    }

    @Override
    public void onNext(PutBatchReply answer) {
      outcomes = answer.getOutcomesList();
    }

    @Override
    public void onCompleted() {
      if (outcomes.size() == batch.size()) {
        io.execute(() -> answer(batch, position -> () -> reply(outcomes.get(position))));
      } else {
        onError(EtcdError.CONNECTION_LOST.toException());
      }
    }

    @Override
    public void onError(Throwable failure) {
      LeaderReply<PutResponse> failed =
          () -> {
            switch (failure) {
              case UnknownHostException e -> throw e;
              case NoAnswerException e -> throw e;
              case StatusRuntimeException e -> throw e;
              default -> throw Status.fromThrowable(failure).asRuntimeException();
            }
          };
      io.execute(() -> answer(batch, _ -> failed));
    }
  }

  /// @throws StatusRuntimeException if the put has failed
  private static PutResponse reply(PutOutcome outcome) {
    if (outcome.hasReply()) {
      return outcome.getReply();
    }
    Status status =
        Status.fromCodeValue(outcome.getStatus()).withDescription(outcome.getDescription());
    throw NodeRefusal.refusal(status, outcome.getCode());
  }

  private void answer(List<Put> batch, IntFunction<LeaderReply<PutResponse>> replies) {
    underWay -= batch.size();
    send(sent);
    for (int position = 0; position < batch.size(); position++) {
      batch.get(position).done.accept(replies.apply(position));
    }
  }
}
