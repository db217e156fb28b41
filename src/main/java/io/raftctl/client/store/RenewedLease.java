package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.store.logic.LeaseTimer;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A lease that a thread of its own renews, as its [LeaseTimer] decides. Any thread may call.
final class RenewedLease {
  private final Leases leases;
  private final LeaseTimer timer;
  private final long id;
  private final Thread renewer;

  /// Reaches 0 when a thread finds the lease lost.
  private final CountDownLatch loss = new CountDownLatch(1);

  private volatile boolean isAbandoned;

  /// @param opening sends the grant, so that the caller's next request finds the leader at once
  RenewedLease(Duration ttl, StoreClient store, StoreClient opening) {
    this.leases = new Leases(store);
    this.timer = new LeaseTimer(ttl, System.nanoTime());
    this.id = new Leases(opening).grant(ttl);
    this.renewer = repeat(() -> until(timer.renewAtNanos()), this::renew);
  }

  long id() {
    return id;
  }

  LeaseTimer timer() {
    return timer;
  }

  /// Runs a task after each pause, until the lease is lost or the new thread is interrupted.
  Thread repeat(Supplier<Duration> pause, Runnable task) {
    Runnable loop =
        () -> {
          try {
            while (!loss.await(pause.get().toNanos(), TimeUnit.NANOSECONDS) && !isLost()) {
              try {
                task.run();
              } catch (ClusterException e) {
                // It is repeated. If no node answers, the time of the lease runs out.
              }
              var _ = isLost(); // Ends the wait of others at once.
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        };
    return Thread.ofPlatform().daemon().name("candidate").start(loop);
  }

  private static Duration until(long nanos) {
    return new Deadline(nanos).remaining();
  }

  private void renew() {
    long sent = System.nanoTime();
    try {
      boolean exists = leases.renew(id) > 0;
      timer.answered(sent, exists, System.nanoTime());
    } catch (ClusterException e) {
      timer.failed(System.nanoTime());
    }
  }

  /// Whether the lease may have ended, or was given up.
  boolean isLost() {
    boolean lost = timer.isLost(System.nanoTime());
    if (lost) {
      loss.countDown();
    }
    return lost;
  }

  /// Whether the lease exists and is still renewed.
  boolean isUsable() {
    return !isAbandoned && !isLost();
  }

  void awaitLoss() throws InterruptedException {
    while (!isLost()) {
      var _ = loss.await(until(timer.certainUntilNanos()).toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /// Stops the renewals, so the lease ends by itself.
  void abandon() {
    renewer.interrupt();
    isAbandoned = true;
  }

  /// Abandons the lease after a failed write of a lock, and returns the error for the caller. The
  /// outcome of the write does not matter, because the lock is deleted with its lease.
  ClusterException abandonAfter(ClusterException failure) {
    abandon();
    return failure.is(ErrorCode.INDETERMINATE)
        ? ClusterException.unavailable(
            "no node has answered in time, so nothing was run",
            "check the nodes with 'raftctl status'")
        : failure;
  }

  /// Ends the lease now. If that fails, it ends by itself.
  void revoke() {
    abandon();
    leases.revokeUnused(id);
  }
}
