package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.store.logic.LockClaim;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// A client that waits for a lock or takes part in an election. Threads of its own renew its lease
/// and guard its key, and its [LockClaim] decides.
public final class Candidate implements AutoCloseable {
  private static final Duration WATCH_PAUSE = Duration.ofMillis(100);

  private final StoreClient store;

  /// For the first requests, which follow each other at once.
  private final StoreClient opening;

  private final RenewedLease lease;
  private final LockClaim claim;

  /// A revision at which the key was the oldest; 0 before that.
  private volatile long victory;

  /// Reaches 0 after the first attempt to read the older keys, whether it succeeds or fails.
  private final CountDownLatch firstRead = new CountDownLatch(1);

  /// Why the last attempt to read or watch the older keys has failed; null if it has not.
  private volatile @Nullable ClusterException unread;

  private volatile boolean expectsDeletion;

  /// Creates the key.
  ///
  /// @param value the value of the key, for observers
  /// @param ttl the time after which the key is deleted if this process is gone
  public Candidate(String name, Bytes value, Duration ttl, StoreClient store) {
    this.store = store;
    this.opening = store.series();
    this.lease = new RenewedLease(ttl, store, opening);
    try {
      Bytes key = LockClaim.key(Bytes.of(name), lease.id());
      Request.Put put = new Request.Put(key, value, lease.id(), false, false, false);
      long fence = opening.write(put).result().revision();
      this.claim = new LockClaim(Bytes.of(name), lease.id(), fence, lease.timer());
    } catch (ClusterException e) {
      throw lease.abandonAfter(e);
    }
  }

  /// The holder of a lock whose key was created while the lock was free.
  ///
  /// @param fence the revision that has created the key
  Candidate(Bytes name, RenewedLease lease, long fence, StoreClient store) {
    this.store = store;
    this.opening = store;
    this.lease = lease;
    this.claim = new LockClaim(name, lease.id(), fence, lease.timer());
    this.victory = fence;
  }

  public Bytes key() {
    return claim.key();
  }

  /// A number that is higher than the number of each earlier winner.
  public long fence() {
    return claim.fence();
  }

  /// Whether the key may be gone.
  public boolean isLost() {
    return lease.isLost();
  }

  /// A revision at which this candidate had won; 0 before its victory.
  public long victory() {
    return victory;
  }

  /// Waits until this candidate has won.
  ///
  /// @param atMost the time limit for older keys to be deleted, which starts after the first
  ///   attempt to read them; null for no limit
  /// @return whether it has won in time
  public boolean awaitVictory(@Nullable Duration atMost) throws InterruptedException {
    FutureTask<Long> won =
        new FutureTask<>(this::win) {
          @Override
          protected void done() {
            firstRead.countDown();
          }
        };
    Thread waiting = Thread.ofPlatform().daemon().name("candidate").start(won);
    try {
      firstRead.await();
      victory = atMost == null ? won.get() : won.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException e) {
      ClusterException unknown = unread;
      if (unknown != null) {
        throw unknown;
      }
      return false;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ClusterException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      waiting.interrupt();
    }
  }

  /// Waits without a limit, and returns the revision of the victory.
  private long win() {
    LockClaim.Standing standing = null;
    while (!(standing instanceof LockClaim.Lost)) {
      try {
        StoreClient.Pairs now =
            (standing == null ? opening : store)
                .read(Request.Range.of(LockClaim.all(claim.name())), false);
        standing = claim.standing(now.pairs(), System.nanoTime());
        if (standing instanceof LockClaim.Won) {
          return now.revision();
        }
        if (standing instanceof LockClaim.Behind(Bytes older)) {
          unread = null;
          firstRead.countDown();
          awaitDeletion(older, now.revision() + 1);
        }
      } catch (ClusterException e) {
        if (e.is(ErrorCode.NEGATIVE)) {
          continue; // The watch has met a compaction or a restore, so the keys are read again.
        }
        if (!e.is(ErrorCode.UNAVAILABLE) || Thread.currentThread().isInterrupted()) {
          throw e;
        }
        if (isLost()) {
          throw ClusterException.unavailable(
              "the lease was not renewed in time, so nothing was run: " + e.problem().message(),
              "check the nodes with 'raftctl status'");
        }
        unread = e;
        firstRead.countDown();
      }
    }
    throw ClusterException.unavailable(
        "the key was deleted during the wait, or its lease ended", "try again");
  }

  private void awaitDeletion(Bytes older, long from) {
    try (WatchFeed feed = store.watch(KeyRange.key(older), from, false)) {
      boolean deleted = false;
      while (!deleted && !isLost()) {
        deleted = feed.take().events().stream().anyMatch(KeyValue::isDeletion);
      }
    }
  }

  /// Waits until the key of this winner may be gone.
  public void awaitLoss() throws InterruptedException {
    List<Thread> guards =
        List.of(
            lease.repeat(() -> WATCH_PAUSE, this::watchKey),
            lease.repeat(lease.timer()::interval, this::readKey));
    try {
      lease.awaitLoss();
    } finally {
      guards.forEach(Thread::interrupt);
    }
  }

  /// Returns the revision of the read.
  private long readKey() {
    StoreClient.Pairs now = store.read(Request.Range.of(KeyRange.key(key())), false);
    if (!expectsDeletion) {
      claim.keyRead(now.pairs());
    }
    return now.revision();
  }

  /// Ends with the loss, or by a failure such as a compaction.
  private void watchKey() {
    try (WatchFeed feed = store.watch(KeyRange.key(key()), readKey() + 1, false)) {
      for (var change = feed.take(); !expectsDeletion; change = feed.take()) {
        claim.keyChanged(change.events());
        if (isLost()) {
          return;
        }
      }
    }
  }

  /// The holder is about to delete its key, and to use the lease for another one.
  void expectDeletion() {
    expectsDeletion = true;
  }

  /// Stops renewing the lease. The key is deleted when the lease ends, as if this process had died.
  public void abandon() {
    lease.abandon();
  }

  /// Ends the lease of a closed candidate if it was lost. After an outage the key may still exist,
  /// and would make all others wait for its whole time.
  public void revokeIfLost() {
    if (isLost()) {
      lease.revoke();
    }
  }

  /// Deletes the key. If that fails, it is deleted when the lease ends.
  @Override
  public void close() {
    abandon();
    if (!isLost()) {
      lease.revoke();
    }
  }
}
