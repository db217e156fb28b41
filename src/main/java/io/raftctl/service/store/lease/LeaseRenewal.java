package io.raftctl.service.store.lease;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.service.Background;
import io.raftctl.service.store.NodeStore;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.RequestFormat;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Renews leases for clients, and tells their remaining time, while this node leads. Any thread may
/// call.
record LeaseRenewal(NodeStore store, LeaseTimes times, Background background) {
  /// Renews a lease, so that its whole time to live remains.
  ///
  /// @param done called with the store's content. If the lease is not in it, the lease has ended or
  ///   was never granted
  /// @param failed called instead if the lease was not renewed, or if the outcome is unknown
  public void renew(
      long id, Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed) {
    store.read(
        timeout,
        keys -> {
          Lease lease = keys.leases().get(id);
          if (lease == null) {
            done.accept(keys);
          } else {
            renew(lease, timeout, () -> done.accept(keys), failed);
          }
        },
        failed);
  }

  /// Notes that a lease was granted, or has ended.
  public void changed(long id) {
    Lease lease = store.keysOrNone().leases().get(id);
    times.changed(store.status(), id, lease, background.nanos());
  }

  /// The remaining time of a lease; zero if it is over.
  public Duration left(Lease lease) {
    return times.left(store.status(), lease, background.nanos());
  }

  private void renew(
      Lease lease, Duration timeout, Runnable done, Consumer<? super Answer> failed) {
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
            RequestFormat.encode(new Request.LeaseTimes(List.of(whole))),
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
}
