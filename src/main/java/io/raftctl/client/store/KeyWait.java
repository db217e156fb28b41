package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.logic.Failover;
import io.raftctl.client.store.logic.JobClaim;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Waits for a key, or takes it as a job of a queue. It makes at least one attempt, and outlasts
/// outages and compactions until its deadline.
public final class KeyWait {
  private final StoreClient store;
  private final KeyRange keys;
  private final Deadline deadline;

  public KeyWait(StoreClient store, KeyRange keys, Deadline deadline) {
    this.store = store;
    this.keys = keys;
    this.deadline = deadline;
  }

  /// The first key if it is wanted, or else the next put that is. Null if the time is over.
  public @Nullable KeyValue await(Predicate<KeyValue> isWanted) throws InterruptedException {
    while (true) {
      try {
        StoreClient.Pairs now = store.read(Request.Range.first(keys), false);
        KeyValue found = now.pairs().stream().filter(isWanted).findFirst().orElse(null);
        return found != null || deadline.isOver() ? found : awaitPut(now.revision() + 1, isWanted);
      } catch (ClusterException e) {
        pauseOrGiveUp(e);
      }
    }
  }

  private void pauseOrGiveUp(ClusterException failure) {
    boolean isCompacted = failure.is(ErrorCode.NEGATIVE);
    if (!(isCompacted || failure.is(ErrorCode.UNAVAILABLE))
        || deadline.isOver()
        || !ClusterClient.pause(Failover.PAUSE)) {
      throw failure;
    }
  }

  private @Nullable KeyValue awaitPut(long from, Predicate<KeyValue> isWanted)
      throws InterruptedException {
    FutureTask<KeyValue> put = new FutureTask<>(() -> nextPut(from, isWanted));
    Thread watching = Thread.ofPlatform().daemon().name("wait for a key").start(put);
    try {
      return put.get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      // The watch's node may be cut off, so only a read proves that there is no such key.
      return await(isWanted);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ClusterException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      watching.interrupt();
    }
  }

  private KeyValue nextPut(long from, Predicate<KeyValue> isWanted) {
    try (WatchFeed feed = store.watch(keys, from, false)) {
      while (true) {
        for (KeyValue change : feed.take().events()) {
          if (!change.isDeletion() && isWanted.test(change)) {
            return change;
          }
        }
      }
    }
  }

  /// Deletes the first key, and returns it. No other client gets the same one. Null if the time is
  /// over.
  public @Nullable KeyValue takeFirst() throws InterruptedException {
    while (true) {
      KeyValue first = await(_ -> true);
      try {
        if (first == null || deleteIfUnchanged(first)) {
          return first;
        }
      } catch (ClusterException e) {
        pauseOrGiveUp(e);
      }
    }
  }

  /// A retry gets the reply of the first attempt, so the client knows whether it has won.
  private boolean deleteIfUnchanged(KeyValue job) {
    try {
      return ((Result.Txn) store.write(new JobClaim(job).request()).result()).succeeded();
    } catch (ClusterException e) {
      throw e.after("taking '%s' of revision %d: ".formatted(job.key(), job.modRevision()));
    }
  }
}
