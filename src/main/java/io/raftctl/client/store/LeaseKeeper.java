package io.raftctl.client.store;

import io.raftctl.client.ClusterException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Renews a lease on a thread of its own, and knows until when it certainly exists.
///
/// The cluster counts the time of a lease from the moment at which it gets a renewal, and the
/// keeper from the moment before it sends one. So the keeper's time ends first, even if no node
/// answers. The exception is a suspended machine: its clock stops, and the lease may end meanwhile.
final class LeaseKeeper implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Leases leases;
  private final long lease;
  private final Duration ttl;
  private final Thread thread;

  /// Reaches 0 once the lease may have ended. A late renewal does not change that.
  private final CountDownLatch loss = new CountDownLatch(1);

  private volatile long end;
  private volatile boolean closed;

  /// @param begin the time of [System#nanoTime] before the lease was requested
  LeaseKeeper(Leases leases, long lease, Duration ttl, long begin) {
    this.leases = leases;
    this.lease = lease;
    this.ttl = ttl;
    this.end = endAfter(begin);
    this.thread = Thread.ofPlatform().daemon().name("lease").start(() -> run(begin));
  }

  /// The last tenth of the time to live is reserved for stopping the work that needs the lease.
  private long endAfter(long begin) {
    return begin + ttl.multipliedBy(9).dividedBy(10).toNanos();
  }

  /// The time from now until a third of the time to live has passed since `begin`; negative if it
  /// has passed already.
  private Duration thirdAfter(long begin) {
    return ttl.dividedBy(3).minusNanos(System.nanoTime() - begin);
  }

  /// Whether the lease may have ended.
  boolean isLost() {
    if (end - System.nanoTime() <= 0) {
      lose();
    }
    return loss.getCount() == 0;
  }

  /// Gives the lease up.
  void lose() {
    loss.countDown();
  }

  /// Waits until [#isLost] holds.
  void awaitLoss() throws InterruptedException {
    while (!isLost()) {
      var _ = loss.await(end - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  /// Renews the lease a third of its time after the begin of the last successful request. A slow
  /// answer thus does not delay the next renewal.
  private void run(long begin) {
    try {
      Thread.sleep(thirdAfter(begin));
      while (!closed && !isLost()) {
        long asked = System.nanoTime();
        Duration pause = PAUSE;
        try {
          if (leases.renew(lease) > 0 && !isLost()) {
            end = endAfter(asked);
          } else {
            lose();
          }
          pause = thirdAfter(asked);
        } catch (ClusterException e) {
          // Tried again until the time is over.
        }
        Thread.sleep(pause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Closed.
    }
  }

  /// Stops renewing the lease.
  @Override
  public void close() {
    closed = true;
    thread.interrupt();
  }
}
