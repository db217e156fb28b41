package io.raftctl.client.store;

import io.raftctl.client.ClusterException;
import io.raftctl.client.WatchFeed;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.KeyValue;
import io.raftctl.store.keyspace.Request;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// Notices that the key of a winner is gone, on threads of its own.
///
/// A watch reports a deletion at once. The key is also read at intervals, because the node of the
/// watch may be cut off from the others.
final class KeyGuard implements AutoCloseable {
  private static final Duration RETRY_PAUSE = Duration.ofMillis(100);

  private final StoreClient store;
  private final KeyRange key;
  private final Predicate<KeyValue> isOwn;
  private final Runnable gone;
  private final List<Thread> threads;

  private interface Step {
    void run() throws ClusterException;
  }

  /// @param isOwn whether a state of the key is still the winner's
  /// @param gone runs at least once when the key is gone
  KeyGuard(
      StoreClient store, Bytes key, Predicate<KeyValue> isOwn, Duration interval, Runnable gone) {
    this.store = store;
    this.key = KeyRange.key(key);
    this.isOwn = isOwn;
    this.gone = gone;
    Thread.Builder builder = Thread.ofPlatform().daemon().name("key-guard");
    this.threads =
        List.of(
            builder.start(() -> repeat(this::watch, Duration.ZERO, RETRY_PAUSE)),
            builder.start(() -> repeat(this::read, interval, interval)));
  }

  private static void repeat(Step step, Duration delay, Duration pause) {
    try {
      Thread.sleep(delay);
      while (true) {
        try {
          step.run();
        } catch (ClusterException e) {
          // Tried again. If no node answers, the time of the lease runs out.
        }
        Thread.sleep(pause);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // Closed.
    }
  }

  /// Reads the key, and returns the revision of the read.
  private long read() throws ClusterException {
    StoreClient.Pairs now = store.read(Request.Range.of(key), false);
    if (now.pairs().stream().noneMatch(isOwn)) {
      gone.run();
    }
    return now.revision();
  }

  /// Ends only by a failure, such as a compaction.
  private void watch() throws ClusterException {
    try (WatchFeed feed = store.watch(key, read() + 1, false)) {
      while (true) {
        if (!feed.take().events().stream().map(StoreClient::changed).allMatch(isOwn)) {
          gone.run();
        }
      }
    }
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
  }
}
