package io.raftctl.client.store;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.logic.Failover;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import io.raftctl.store.request.Request;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Waits for keys. It makes at least one attempt, and outlasts outages and compactions until its
/// deadline.
public final class KeyWait {
  private final StoreClient store;
  private final KeyRange keys;
  private final Deadline deadline;

  private volatile @Nullable Future<KeyValue> nextChange;
  private volatile boolean isCancelled;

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
        if (found != null || isOver()) {
          return found;
        }
        found = awaitChange(now.revision() + 1, it -> !it.isDeletion() && isWanted.test(it));
        if (found != null) {
          return found;
        }
      } catch (ClusterException e) {
        pauseOrGiveUp(e);
      }
    }
  }

  /// Ends the wait early. Any thread may call.
  void cancel() {
    isCancelled = true;
    Future<KeyValue> awaited = nextChange;
    if (awaited != null) {
      awaited.cancel(true);
    }
  }

  boolean isCancelled() {
    return isCancelled;
  }

  boolean isOver() {
    return isCancelled || deadline.isOver();
  }

  /// Returns if another attempt may succeed, and otherwise throws the failure.
  void pauseOrGiveUp(ClusterException failure) {
    boolean isCompacted = failure.is(ErrorCode.NEGATIVE);
    if (!(isCompacted || failure.is(ErrorCode.UNAVAILABLE))
        || isOver()
        || !ClusterClient.pause(Failover.PAUSE)) {
      throw failure;
    }
  }

  /// The first wanted change from a revision on, or null if the wait is over before. The watch's
  /// node may be cut off, so only another read proves that there was no such change.
  @Nullable KeyValue awaitChange(long from, Predicate<KeyValue> isWanted)
      throws InterruptedException {
    FutureTask<KeyValue> change = new FutureTask<>(() -> watch(from, isWanted));
    nextChange = change;
    Thread watching = Thread.ofPlatform().daemon().name("wait for a key").start(change);
    try {
      return isCancelled ? null : change.get(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException | CancellationException e) {
      return null;
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ClusterException failure
          ? failure
          : new IllegalStateException(e);
    } finally {
      watching.interrupt();
    }
  }

  private KeyValue watch(long from, Predicate<KeyValue> isWanted) {
    try (WatchFeed feed = store.watch(keys, from, false)) {
      while (true) {
        for (KeyValue change : feed.take().events()) {
          if (isWanted.test(change)) {
            return change;
          }
        }
      }
    }
  }
}
