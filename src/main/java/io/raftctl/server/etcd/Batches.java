package io.raftctl.server.etcd;

import io.raftctl.api.EtcdError;
import io.raftctl.node.Cancellation;
import io.raftctl.node.ForwardTag;
import io.raftctl.raft.Input;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Passes the requests of many clients on to the leader in one call. A call for each request would
/// cost both nodes more than the request itself.
///
/// Requests that arrive together travel together. While many are under way, new ones also wait for
/// the next answer of the leader, but for at most [#WAIT_MAX].
abstract class Batches<Q, A> {
  static final int REQUESTS_MAX = 256;

  /// With fewer requests under way, the node is not busy, so waiting would only add latency.
  private static final int BUSY_REQUESTS = 8;

  private static final Duration WAIT_MAX = Duration.ofMillis(2);

  record Item<Q, A>(Forwarding to, Q request, long addedNanos, CompletableFuture<A> result) {}

  private final IoThread io;

  // Only the thread `io` uses the fields below.

  /// The next batch. All its requests are for the same leader and term, and of the same user.
  private List<Item<Q, A>> waiting = new ArrayList<>();

  private int underWay;

  /// The number of batches so far.
  private long sent;

  Batches(IoThread io) {
    this.io = io;
  }

  /// Sends a batch at most once.
  ///
  /// @return the outcomes of its requests in their order, all of them complete
  abstract CompletableFuture<List<CompletableFuture<A>>> call(
      Forwarding to, List<Item<Q, A>> batch);

  /// Whether a request may join a batch. A batch has no headers for the id or the prefix of a
  /// single request. It has the longest time limit of its requests, which is too long for one that
  /// has waited already.
  static boolean takes(Forwarding to) {
    return to.caller().writeId() == null
        && to.caller().permissions().prefix().isEmpty()
        && !to.hasWaited();
  }

  /// Sends the request at most once. Any thread may call.
  CompletableFuture<A> add(Forwarding to, Q request) {
    Item<Q, A> item = new Item<>(to, request, System.nanoTime(), new CompletableFuture<>());
    io.execute(() -> add(item));
    return item.result;
  }

  private void add(Item<Q, A> item) {
    if (!waiting.isEmpty() && !travelTogether(waiting.getFirst().to, item.to)) {
      send(sent);
    }
    waiting.add(item);
    long number = sent;
    if (waiting.size() == REQUESTS_MAX) {
      send(number);
    } else if (waiting.size() == 1 && underWay < BUSY_REQUESTS) {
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
    List<Item<Q, A>> batch = withoutCancelled(waiting);
    waiting = new ArrayList<>();
    sent++;
    if (batch.isEmpty()) {
      return;
    }
    underWay += batch.size();
    Forwarding longest =
        Collections.max(batch, Comparator.comparing(item -> item.to.caller().timeout())).to;
    Cancellation ofAll = new Cancellation();
    cancelAfterAll(batch, batch.size() - 1, ofAll);
    Forwarding to =
        new Forwarding(
            longest.leader(), longest.caller().withCancellation(ofAll), longest.isWrite(), false);
    var _ =
        call(to, batch)
            .whenCompleteAsync(
                (outcomes, failure) -> answer(batch, outcomes, failure), io::execute);
  }

  /// Cancels a batch once the clients of its requests up to `last` have given up, so that a leader
  /// that has not read it yet drops it. It waits for one client at a time, which costs least.
  private void cancelAfterAll(List<Item<Q, A>> batch, int last, Cancellation ofAll) {
    if (last < 0) {
      ofAll.cancel();
      return;
    }
    Item<Q, A> item = batch.get(last);
    CompletableFuture<Void> wanted = new CompletableFuture<>();
    var _ =
        wanted.whenComplete((_, _) -> {
          if (!item.result.isDone()) {
            io.execute(() -> cancelAfterAll(batch, last - 1, ofAll));
          }
        });
    // Otherwise the normal end of the call would cancel it, which takes several stack traces.
    var _ = item.result.thenRun(() -> wanted.complete(null));
    item.to.caller().cancellation().attach(wanted);
  }

  /// Drops the requests whose clients have given up while they waited for the batch, or are about
  /// to.
  private List<Item<Q, A>> withoutCancelled(List<Item<Q, A>> items) {
    items.forEach(item -> item.to.caller().cancellation().refresh());
    List<Item<Q, A>> wanted = new ArrayList<>(items.size());
    long now = System.nanoTime();
    for (Item<Q, A> item : items) {
      Cancellation client = item.to.caller().cancellation();
      client.expireIfTooClose(now - item.addedNanos);
      if (client.isCancelled()) {
        item.result.completeExceptionally(RequestException.dropped());
      } else {
        wanted.add(item);
      }
    }
    return wanted;
  }

  private void answer(
      List<Item<Q, A>> batch, List<CompletableFuture<A>> outcomes, @Nullable Throwable failure) {
    underWay -= batch.size();
    send(sent);
    for (int position = 0; position < batch.size(); position++) {
      CompletableFuture<A> result = batch.get(position).result;
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (outcomes.size() != batch.size()) {
        result.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST));
      } else if (outcomes.get(position).isCompletedExceptionally()) {
        result.completeExceptionally(outcomes.get(position).exceptionNow());
      } else {
        result.complete(outcomes.get(position).resultNow());
      }
    }
  }
}
