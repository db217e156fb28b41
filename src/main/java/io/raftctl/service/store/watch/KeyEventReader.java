package io.raftctl.service.store.watch;

import io.raftctl.store.request.KeyChange;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Reads the events of some keys, for one thread of this node.
public final class KeyEventReader implements AutoCloseable {
  private final ChangeNotifier notifier;
  private final KeyWatch watch;

  /// Gets a permit each time that there may be events to read.
  private final Semaphore due = new Semaphore(0);

  private final Runnable onProgress = due::release;

  /// @param from the first revision to read
  KeyEventReader(ChangeNotifier notifier, KeyRange keys, long from) {
    this.notifier = notifier;
    this.watch = new KeyWatch(0, keys, WatchOptions.EVENTS, from, from - 1, _ -> due.release());
    notifier.onProgress(onProgress);
    notifier.add(keys, watch);
    watch.changed(from);
  }

  /// Waits for events, and returns those of the next revision. If this reader is far behind, it
  /// returns those of several revisions.
  ///
  /// @throws StoreException if the revision was compacted
  public List<KeyChange> next() throws InterruptedException, StoreException {
    List<KeyChange> events = List.of();
    while (events.isEmpty()) {
      events = next(Duration.ofMinutes(1)).events();
    }
    return events;
  }

  /// The same with a time limit. It may also return early without events, with the revision for a
  /// progress report.
  ///
  /// @throws StoreException if the revision was compacted
  public KeyWatch.Batch next(Duration max) throws InterruptedException, StoreException {
    var _ = due.tryAcquire(max.toNanos(), TimeUnit.NANOSECONDS);
    var _ = due.drainPermits();
    if (!watch.isDue()) {
      long reported = notifier.reportAll();
      if (!watch.isDue()) {
        return new KeyWatch.Batch(Math.max(reported, watch.position()), List.of(), 0);
      }
    }
    return watch.read(notifier::keysFor, KeyWatch.REPLY_BYTES_MIN);
  }

  /// See [KeyWatch#position].
  public long position() {
    return watch.position();
  }

  @Override
  public void close() {
    notifier.remove(watch.keys(), watch);
    notifier.remove(onProgress);
  }
}
