package io.raftctl.client.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterException;
import io.raftctl.client.WatchFeed;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.KeyValue;
import io.raftctl.store.keyspace.Request;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client that waits for a lock or takes part in an election.
///
/// Each candidate has a key `NAME/LEASE`, which is deleted when its lease ends. The oldest key
/// wins. Clients of etcd use the same keys, so `etcdctl lock` and `etcdctl elect` compete with
/// these commands. They also wait for older keys below `NAME/` that belong to no candidate. So a
/// client of etcd may wait longer than a client of this class, but two never win at once.
public final class Candidate implements AutoCloseable {
  private final StoreClient store;
  private final Leases leases;
  private final String name;
  private final long lease;
  private final Duration ttl;
  private final LeaseKeeper keeper;

  /// The key of this candidate, and the revision that created it.
  private final Bytes key;

  private final long revision;

  /// A revision at which the key was the oldest; 0 before that.
  private volatile long victory;

  /// Reaches 0 after the first attempt to read the older keys, whether it succeeds or fails.
  private final CountDownLatch firstRead = new CountDownLatch(1);

  /// Why the last attempt to read or watch the older keys has failed; null if it has not.
  private volatile @Nullable ClusterException unread;

  /// Creates the key.
  ///
  /// @param value the value of the key, for observers
  /// @param ttl the time after which the key is deleted if this process is gone
  public Candidate(String name, Bytes value, Duration ttl, StoreClient store)
      throws ClusterException {
    this.store = store;
    this.leases = new Leases(store);
    this.name = name;
    this.ttl = ttl;
    long begin = System.nanoTime();
    this.lease = leases.grant(ttl);
    this.keeper = new LeaseKeeper(leases, lease, ttl, begin);
    this.key = Bytes.of(name + "/" + Long.toHexString(lease));
    try {
      Request.Put put = new Request.Put(key, value, lease, false, false, false);
      this.revision = store.write(put).result().revision();
    } catch (ClusterException e) {
      keeper.close(); // If the key exists, it is deleted with its lease.
      throw e.problem().code() == ErrorCode.INDETERMINATE
          ? ClusterException.unavailable(
              "no node has answered in time, so nothing was run",
              "check the nodes with 'raftctl status'")
          : e;
    }
  }

  /// The range with the keys of all candidates. It may also have other keys.
  public static KeyRange all(String name) {
    return KeyRange.prefix(Bytes.of(name + "/"));
  }

  /// The key of the winner, which is the oldest key of a candidate.
  ///
  /// @param keys the keys in [#all]
  public static @Nullable KeyValue winner(String name, List<KeyValue> keys) {
    return keys.stream()
        .filter(key -> isOfCandidate(name, key))
        .min(Comparator.comparingLong(KeyValue::createRevision))
        .orElse(null);
  }

  /// Whether a key is named after its lease. A negative id has a minus sign in keys of etcd's
  /// clients, and none in those of some releases of raftctl.
  private static boolean isOfCandidate(String name, KeyValue key) {
    long id = key.lease();
    return id != 0
        && Stream.of(Long.toString(id, 16), Long.toHexString(id))
            .anyMatch(text -> key.key().equals(Bytes.of(name + "/" + text)));
  }

  public Bytes key() {
    return key;
  }

  /// A number that is higher than the number of each earlier winner.
  public long fence() {
    return revision;
  }

  /// Whether the key may be gone.
  public boolean isLost() {
    return keeper.isLost();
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
  public boolean awaitVictory(@Nullable Duration atMost)
      throws ClusterException, InterruptedException {
    CompletableFuture<@Nullable ClusterException> end = new CompletableFuture<>();
    Thread waiting =
        Thread.ofPlatform()
            .daemon()
            .name("candidate")
            .start(
                () -> {
                  end.complete(won());
                  firstRead.countDown();
                });
    try {
      firstRead.await();
      ClusterException failure =
          atMost == null ? end.get() : end.get(atMost.toNanos(), TimeUnit.NANOSECONDS);
      if (failure != null) {
        throw failure;
      }
      return true;
    } catch (TimeoutException e) {
      waiting.interrupt();
      ClusterException unknown = unread;
      if (unknown != null) {
        throw unknown;
      }
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Waits without a limit.
  ///
  /// @return null after the victory, otherwise the reason why there is none
  private @Nullable ClusterException won() {
    while (true) {
      try {
        StoreClient.Pairs now = store.read(Request.Range.of(all(name)), false);
        List<KeyValue> keys = now.pairs();
        if (isLost() || keys.stream().noneMatch(this::isOwn)) {
          return ClusterException.unavailable(
              "the key was deleted during the wait, or its lease ended", "try again");
        }
        KeyValue older =
            keys.stream()
                .filter(it -> it.createRevision() < revision && isOfCandidate(name, it))
                .max(Comparator.comparingLong(KeyValue::createRevision))
                .orElse(null);
        if (older == null) {
          victory = now.revision();
          return null;
        }
        unread = null;
        firstRead.countDown();
        awaitDeletion(older.key(), now.revision() + 1);
      } catch (ClusterException e) {
        if (e.problem().code() == ErrorCode.NEGATIVE) {
          continue; // The watch has met a compaction or a restore, so look again.
        }
        boolean passes = e.problem().code() == ErrorCode.UNAVAILABLE; // Until the lease ends.
        if (!passes || isLost() || Thread.currentThread().isInterrupted()) {
          return e;
        }
        unread = e;
        firstRead.countDown();
      }
    }
  }

  private void awaitDeletion(Bytes older, long from) throws ClusterException {
    try (WatchFeed feed = store.watch(KeyRange.key(older), from, false)) {
      while (!isLost()) {
        for (JsonObject event : feed.take().events()) {
          if (StoreClient.changed(event).isDeletion()) {
            return;
          }
        }
      }
    }
  }

  /// Whether a key is this candidate's. It is not after its deletion, or after a put that gives it
  /// another lease.
  private boolean isOwn(KeyValue pair) {
    return pair.key().equals(key) && pair.createRevision() == revision && pair.lease() == lease;
  }

  /// Waits until the key of this winner may be gone.
  public void awaitLoss() throws InterruptedException {
    try (KeyGuard _ = new KeyGuard(store, key, this::isOwn, ttl.dividedBy(3), keeper::lose)) {
      keeper.awaitLoss();
    }
  }

  /// Stops renewing the lease. The key is deleted when the lease ends, as if this process had died.
  public void abandon() {
    keeper.close();
  }

  /// Ends the lease of a closed candidate if it was lost. After an outage the key may still exist,
  /// and would make all others wait for its whole time.
  public void revokeIfLost() {
    if (isLost()) {
      leases.revokeUnused(lease);
    }
  }

  /// Deletes the key. If that fails, it is deleted when the lease ends.
  @Override
  public void close() {
    keeper.close();
    if (!isLost()) {
      leases.revokeUnused(lease);
    }
  }
}
