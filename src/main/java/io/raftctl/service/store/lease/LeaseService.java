package io.raftctl.service.store.lease;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestException;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.local.ReplicatedStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Renews and lists leases, and ends those whose time is over. The leader answers all requests,
/// because it counts the time. Grants and revocations are writes
/// ([io.raftctl.service.store.StoreService#execute]).
public final class LeaseService {

  /// A lease at a revision.
  ///
  /// @param ttlSeconds its whole time to live; 0 if it has ended or was never granted
  /// @param leftSeconds its remaining time; -1 if it has ended or was never granted
  /// @param keys its keys, if they were requested
  public record State(
      long revision, long id, long ttlSeconds, long leftSeconds, Collection<Bytes> keys) {}

  /// @param ids as in etcd, the lease that ends first comes first
  public record Listing(long revision, List<Long> ids) {}

  private final ReplicatedStore store;
  private final LeaseTimes times;
  private final Admission admission;
  private final LeaderForwarder leader;
  private final LeaseLink link;
  private final Background background;

  public LeaseService(
      ReplicatedStore store,
      LeaseTimes times,
      Admission admission,
      LeaderForwarder leader,
      LeaseLink link,
      Background background) {
    this.store = store;
    this.times = times;
    this.admission = admission;
    this.leader = leader;
    this.link = link;
    this.background = background;
  }

  /// Begins to end the leases whose time is over.
  public void start() {
    new LeaseExpiry(store, times, background).start();
  }

  /// Notes that a lease was granted, or has ended.
  public void changed(long id) {
    Lease lease = store.keysOrNone().leases().get(id);
    times.changed(store.status(), id, lease, background.nanos());
  }

  /// Renews a lease, so that its whole time to live remains.
  public CompletableFuture<State> renew(Caller caller, long id) {
    return leader.read(
        caller,
        (timeout, state, failed) -> {
          admission.admitLeases(caller, List.of(id));
          store.read(
              timeout,
              keys -> {
                if (caller.cancellation().isCancelled()) {
                  state.completeExceptionally(RequestException.dropped());
                  return;
                }
                Runnable answer = () -> state.complete(state(keys, id, false));
                Runnable done = () -> background.brieflyAfter(Duration.ZERO, answer);
                renew(keys.leases().get(id), timeout, done, failed);
              },
              failed);
        },
        to -> link.renew(to, id, to.caller().permissions().writable().isAll()));
  }

  /// @param lease null if it has ended or was never granted
  /// @param failed called instead of `done` if the lease was not renewed, or if the outcome is
  ///   unknown
  private void renew(
      @Nullable Lease lease, Duration timeout, Runnable done, Consumer<Answer> failed) {
    if (lease == null) {
      done.run();
      return;
    }
    NodeStatus now = store.status();
    switch (times.renew(now, lease, background.nanos())) {
      case DONE -> done.run();
      case TRY_AGAIN ->
          failed.accept(
              new Answer.Unavailable(
                  "the lease is ending or changing, or this node does not lead"));
      case MUST_BE_RECORDED -> {
        Request.RemainingTime whole = new Request.RemainingTime(lease.id(), lease.ttlSeconds());
        store.submit(
            new Request.LeaseTimes(List.of(whole)),
            timeout,
            _ -> {
              times.settled(now.term(), lease.id());
              done.run();
            },
            answer -> {
              times.settled(now.term(), lease.id());
              failed.accept(answer);
            });
      }
    }
  }

  /// A stream that renews the lease of each request.
  public RequestStream<Long> keepAlive(Caller caller, ReplyStream<State> client) {
    caller.api().requireVoter(store.status());
    return new KeepAliveStream(id -> caller.step(now -> renew(now, id)), client);
  }

  public CompletableFuture<State> timeToLive(Caller caller, long id, boolean withKeys) {
    return leader
        .read(
            caller,
            atLeader(keys -> state(keys, id, withKeys)),
            to -> link.timeToLive(to, id, withKeys))
        .thenApply(state -> {
          state.keys.forEach(key -> caller.requireRead(KeyRange.key(key)));
          return state;
        });
  }

  private State state(KeySpace keys, long id, boolean withKeys) {
    Lease lease = keys.leases().get(id);
    if (lease == null) {
      return new State(keys.revision(), id, 0, -1, List.of());
    }
    long left = left(lease).toSeconds();
    return new State(
        keys.revision(), id, lease.ttlSeconds(), left, withKeys ? lease.keys() : List.of());
  }

  /// The remaining time of a lease; zero if it is over.
  private Duration left(Lease lease) {
    return times.left(store.status(), lease, background.nanos());
  }

  public CompletableFuture<Listing> list(Caller caller) {
    return leader.read(caller, atLeader(keys -> listing(caller, keys)), link::leases);
  }

  private Listing listing(Caller caller, KeySpace keys) {
    return new Listing(
        keys.revision(),
        keys.leases().values().stream()
            .filter(caller.permissions()::mayList)
            .map(lease -> Map.entry(left(lease), lease.id()))
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .toList());
  }

  /// @param answer may take long
  private <A> LeaderForwarder.Local<A> atLeader(Function<KeySpace, A> answer) {
    return (timeout, reply, failed) ->
        store.readAtLeader(
            timeout, keys -> background.soon(() -> reply.complete(answer.apply(keys))), failed);
  }
}
