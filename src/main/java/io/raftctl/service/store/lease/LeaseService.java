package io.raftctl.service.store.lease;

import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import io.raftctl.service.store.LeaderLink;
import io.raftctl.service.store.ReplicatedStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Lease;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Renews and lists leases, and ends those whose time is over. The leader answers all requests,
/// because it counts the time. Grants and revocations are writes
/// ([io.raftctl.service.store.StoreService#execute]).
public final class LeaseService {
  private final ReplicatedStore store;
  private final Admission admission;
  private final LeaderForwarder leader;
  private final LeaderLink link;
  private final Background background;
  private final LeaseRenewal renewal;
  private final LeaseExpiry expiry;

  /// A lease at a revision.
  ///
  /// @param ttlSeconds its whole time to live; 0 if it has ended or was never granted
  /// @param leftSeconds its remaining time; -1 if it has ended or was never granted
  /// @param keys its keys, if they were requested
  public record State(
      long revision, long id, long ttlSeconds, long leftSeconds, Collection<Bytes> keys) {}

  /// @param ids as in etcd, the lease that ends first comes first
  public record Listing(long revision, List<Long> ids) {}

  public LeaseService(
      ReplicatedStore store,
      Admission admission,
      LeaderForwarder leader,
      LeaderLink link,
      Background background) {
    this.store = store;
    this.admission = admission;
    this.leader = leader;
    this.link = link;
    this.background = background;
    LeaseTimes times = new LeaseTimes();
    this.renewal = new LeaseRenewal(store, times, background);
    this.expiry = new LeaseExpiry(store, times, background);
  }

  public void start() {
    expiry.start();
  }

  /// Notes that a lease was granted, or has ended.
  public void changed(long id) {
    renewal.changed(id);
  }

  /// Renews a lease, so that its whole time to live remains.
  public CompletableFuture<State> renew(Caller caller, long id) {
    return leader.read(
        caller,
        (timeout, state, failed) -> {
          admission.admitLeases(caller, List.of(id));
          renewal.renew(
              id,
              timeout,
              keys ->
                  background.brieflyAfter(
                      Duration.ZERO, () -> state.complete(state(keys, id, false))),
              failed);
        },
        to -> link.renew(to, id));
  }

  /// A stream that renews the lease of each request.
  public RequestStream<Long> keepAlive(Caller caller, ReplyStream<State> client) {
    caller.entrance().requireVoter(store.status());
    return new KeepAliveStream(id -> caller.renewing().step(now -> renew(now, id)), client);
  }

  public CompletableFuture<State> timeToLive(Caller caller, long id, boolean withKeys) {
    return leader
        .read(
            caller,
            atLeader(keys -> state(keys, id, withKeys)),
            to -> link.timeToLive(to, id, withKeys))
        .thenApply(
            state -> {
              state.keys.forEach(key -> caller.requireRead(KeyRange.key(key)));
              return state;
            });
  }

  private State state(KeySpace keys, long id, boolean withKeys) {
    Lease lease = keys.leases().get(id);
    if (lease == null) {
      return new State(keys.revision(), id, 0, -1, List.of());
    }
    long left = renewal.left(lease).toSeconds();
    return new State(
        keys.revision(), id, lease.ttlSeconds(), left, withKeys ? lease.keys() : List.of());
  }

  public CompletableFuture<Listing> list(Caller caller) {
    return leader.read(caller, atLeader(keys -> listing(caller, keys)), link::leases);
  }

  private Listing listing(Caller caller, KeySpace keys) {
    return new Listing(
        keys.revision(),
        keys.leases().values().stream()
            .filter(caller.permissions()::mayList)
            .map(lease -> Map.entry(renewal.left(lease), lease.id()))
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
