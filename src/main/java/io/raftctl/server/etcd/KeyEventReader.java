package io.raftctl.server.etcd;

import io.raftctl.node.store.ChangeNotifier;
import io.raftctl.node.store.KeyWatch;
import io.raftctl.node.store.WatchOptions;
import io.raftctl.statemachine.store.keyspace.KeyChange;
import io.raftctl.statemachine.store.keyspace.KeyRange;
import io.raftctl.statemachine.store.keyspace.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Reads the events of some keys, for one thread of this node.
final class KeyEventReader implements AutoCloseable {
  private final ChangeNotifier notifier;
  private final KeyWatch watch;

  /// Gets a permit each time that there may be events to read.
  private final Semaphore due = new Semaphore(0);

  /// @param from the first revision to read
  KeyEventReader(ChangeNotifier notifier, KeyRange keys, long from) {
    this.notifier = notifier;
    this.watch = new KeyWatch(0, keys, WatchOptions.EVENTS, from, from - 1, _ -> due.release());
    notifier.add(keys, watch);
    watch.changed(from);
  }

  /// Waits for events, and returns those of the next revision. If this reader is far behind, it
  /// returns those of several revisions.
  ///
  /// @throws StoreException if the revision was compacted
  List<KeyChange> next() throws InterruptedException, StoreException {
    List<KeyChange> events = List.of();
    while (events.isEmpty()) {
      events = next(Duration.ofMinutes(1));
    }
    return events;
  }

  /// The same with a time limit; returns no events if there are none in time.
  ///
  /// @throws StoreException if the revision was compacted
  List<KeyChange> next(Duration max) throws InterruptedException, StoreException {
    long end = System.nanoTime() + max.toNanos();
    while (due.tryAcquire(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
      List<KeyChange> events = watch.read(notifier::keysFor, KeyWatch.REPLY_BYTES_MIN).events();
      if (!events.isEmpty()) {
        return events;
      }
    }
    return List.of();
  }

  @Override
  public void close() {
    notifier.remove(watch.keys(), watch);
  }
}
