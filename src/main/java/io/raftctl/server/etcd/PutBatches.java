package io.raftctl.server.etcd;

import io.grpc.Status;
import io.raftctl.api.EtcdError;
import io.raftctl.node.Cancellation;
import io.raftctl.node.ForwardTag;
import io.raftctl.proto.etcd.PutRequest;
import io.raftctl.proto.v1.PutBatch;
import io.raftctl.proto.v1.PutBatchReply;
import io.raftctl.proto.v1.PutOutcome;
import io.raftctl.raft.Input;
import io.raftctl.server.grpc.GrpcProblems;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Passes the puts of many clients on to the leader in one call of its relay. A call for each put
/// would cost both nodes more than the put itself.
///
/// Puts that arrive together travel together. While many puts are under way, new ones also wait for
/// the next answer of the leader, but for at most [#WAIT_MAX].
final class PutBatches {
  static final int PUTS_MAX = 256;

  /// With fewer puts under way, the node is not busy, so waiting would only add latency.
  private static final int BUSY_PUTS = 8;

  private static final Duration WAIT_MAX = Duration.ofMillis(2);

  /// A full batch of such puts has 1 MiB.
  private static final int PUT_BYTES_MAX = 4096;

  private record Put(
      Forwarding to, PutRequest request, long addedNanos, CompletableFuture<Result.Put> result) {}

  private final BiFunction<Forwarding, PutBatch, CompletableFuture<PutBatchReply>> relay;
  private final IoThread io;

  // Only the thread `io` uses the fields below.

  /// The next batch. All its puts are for the same leader and term, and of the same user.
  private List<Put> waiting = new ArrayList<>();

  private int underWay;

  /// The number of batches so far.
  private long sent;

  PutBatches(
      BiFunction<Forwarding, PutBatch, CompletableFuture<PutBatchReply>> relay, IoThread io) {
    this.relay = relay;
    this.io = io;
  }

  /// Whether a put and its reply are small enough for a batch. A batch has no headers for the id or
  /// the prefix of a single request. It has the longest time limit of its requests, which is too
  /// long for one that has waited already.
  static boolean takes(Forwarding to, Request.Put put) {
    return !put.previous()
        && put.key().length() + put.value().length() <= PUT_BYTES_MAX
        && to.caller().writeId() == null
        && to.caller().permissions().prefix().isEmpty()
        && !to.hasWaited();
  }

  /// Sends the put at most once. Any thread may call.
  CompletableFuture<Result.Put> add(Forwarding to, PutRequest request) {
    Put put = new Put(to, request, System.nanoTime(), new CompletableFuture<>());
    io.execute(() -> add(put));
    return put.result;
  }

  private void add(Put put) {
    if (!waiting.isEmpty() && !travelTogether(waiting.getFirst().to, put.to)) {
      send(sent);
    }
    waiting.add(put);
    long number = sent;
    if (waiting.size() == PUTS_MAX) {
      send(number);
    } else if (waiting.size() == 1 && underWay < BUSY_PUTS) {
      io.execute(() -> send(number));
    } else if (waiting.size() == 1) {
      io.schedule(WAIT_MAX, () -> send(number));
    }
  }

  private static boolean travelTogether(Forwarding one, Forwarding other) {
    return one.leader().equals(other.leader())
        && term(one) == term(other)
        && Objects.equals(one.caller().permissions().user(), other.caller().permissions().user());
  }

  private static long term(Forwarding to) {
    return to.caller().tag() instanceof ForwardTag(_, long term) ? term : Input.Propose.ANY_TERM;
  }

  /// Sends the batch with this number, unless it is sent already or empty.
  private void send(long number) {
    if (number != sent || waiting.isEmpty()) {
      return;
    }
    List<Put> batch = withoutCancelled(waiting);
    waiting = new ArrayList<>();
    sent++;
    if (batch.isEmpty()) {
      return;
    }
    underWay += batch.size();
    PutBatch.Builder puts = PutBatch.newBuilder();
    for (Put put : batch) {
      puts.addPuts(put.request);
      if (put.to.caller().tag() instanceof ForwardTag(long session, long term)) {
        puts.addSessions(session).setTerm(term);
      }
    }
    Forwarding longest =
        Collections.max(batch, Comparator.comparing(put -> put.to.caller().timeout())).to;
    Cancellation ofAll = new Cancellation();
    cancelAfterAll(batch, batch.size() - 1, ofAll);
    Forwarding to =
        new Forwarding(longest.leader(), longest.caller().withCancellation(ofAll), true, false);
    var _ =
        relay
            .apply(to, puts.build())
            .whenCompleteAsync((reply, failure) -> answer(batch, reply, failure), io::execute);
  }

  /// Cancels a batch once the clients of its puts up to `last` have given up, so that a leader that
  /// has not read it yet drops it. It waits for one client at a time, which costs least.
  private void cancelAfterAll(List<Put> batch, int last, Cancellation ofAll) {
    if (last < 0) {
      ofAll.cancel();
      return;
    }
    Put put = batch.get(last);
    CompletableFuture<Void> wanted = new CompletableFuture<>();
    var _ =
        wanted.whenComplete((_, _) -> {
          if (!put.result.isDone()) {
            io.execute(() -> cancelAfterAll(batch, last - 1, ofAll));
          }
        });
    // Otherwise the normal end of the call would cancel it, which takes several stack traces.
    var _ = put.result.thenRun(() -> wanted.complete(null));
    put.to.caller().cancellation().attach(wanted);
  }

  /// Drops the puts whose clients have given up while they waited for the batch, or are about to.
  private static List<Put> withoutCancelled(List<Put> puts) {
    puts.forEach(put -> put.to.caller().cancellation().refresh());
    List<Put> wanted = new ArrayList<>(puts.size());
    long now = System.nanoTime();
    for (Put put : puts) {
      Cancellation client = put.to.caller().cancellation();
      client.expireIfTooClose(now - put.addedNanos);
      if (client.isCancelled()) {
        put.result.completeExceptionally(RequestException.dropped());
      } else {
        wanted.add(put);
      }
    }
    return wanted;
  }

  private void answer(List<Put> batch, PutBatchReply reply, @Nullable Throwable failure) {
    underWay -= batch.size();
    send(sent);
    for (int position = 0; position < batch.size(); position++) {
      CompletableFuture<Result.Put> result = batch.get(position).result;
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (reply.getOutcomesCount() != batch.size()) {
        result.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST));
      } else {
        complete(reply.getOutcomes(position), result);
      }
    }
  }

  private static void complete(PutOutcome outcome, CompletableFuture<Result.Put> result) {
    if (outcome.hasReply()) {
      result.complete(ForwardedMessages.result(outcome.getReply()));
    } else {
      Status status =
          Status.fromCodeValue(outcome.getStatus()).withDescription(outcome.getDescription());
      result.completeExceptionally(
          GrpcProblems.decode(NodeRefusal.refusal(status, outcome.getCode())));
    }
  }
}
