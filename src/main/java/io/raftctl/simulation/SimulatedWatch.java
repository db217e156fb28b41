package io.raftctl.simulation;

import io.raftctl.service.store.KeyWatch;
import io.raftctl.service.store.WatchOptions;
import io.raftctl.simulation.coverage.Mark;
import io.raftctl.simulation.invariants.StoreHistory;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.keyspace.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client that watches keys. When its node crashes, and sometimes without a reason, it goes on at
/// another node with the revision after the last one that it knows.
final class SimulatedWatch {
  /// The longest delay with which a client reads reported changes.
  private static final int READ_MILLIS_MAX = 30;

  private final StoreClients clients;
  private final World world;
  private final KeyRange keys;
  private final RandomGenerator random;

  /// The client has all events before this revision.
  private long next;

  private @Nullable SimulatedStore store;
  private @Nullable KeyWatch watch;

  SimulatedWatch(StoreClients clients, KeyRange keys, long next, RandomGenerator random) {
    this.clients = clients;
    this.world = clients.world();
    this.keys = keys;
    this.next = next;
    this.random = random;
  }

  /// Connects to one node after another until the clients stop.
  void begin() {
    if (clients.stopped()) {
      return;
    }
    if (store == null || !store.isOpen() || random.nextInt(8) == 0) {
      SimulatedStore found = clients.store(random);
      if (found != null) {
        connect(found);
      }
    }
    world.after(1 + random.nextLong(2 * world.config().core().electionMicros()), this::begin);
  }

  /// Continues at a node.
  void connect(SimulatedStore to) {
    if (watch != null && store != null) {
      store.notifier().remove(keys, watch);
      world.coverage().reach(Mark.WATCH_MOVED, store == to ? 0 : 1);
    }
    KeyWatch begun =
        new KeyWatch(
            0,
            keys,
            WatchOptions.EVENTS,
            next,
            to.keysOrNone().revision(),
            due -> to.after(Duration.ofMillis(random.nextInt(READ_MILLIS_MAX)), () -> read(due)));
    store = to;
    watch = begun;
    to.notifier().add(keys, begun);
    begun.changed(next);
  }

  // A watch of an earlier connection may be equal.
  @SuppressWarnings("ReferenceEquality")
  private void read(KeyWatch due) {
    if (due != watch || store == null) {
      return;
    }
    KeySpace now = store.keysOrNone();
    StoreHistory history = clients.history();
    try {
      KeyWatch.Batch batch = due.read(store.notifier()::keysFor, KeyWatch.REPLY_BYTES_MIN);
      if (batch.events().isEmpty()) {
        history.checkEvents(next, now.revision(), keys, List.of());
      } else {
        history.checkEvents(next, batch.revision(), keys, batch.events());
        next = batch.revision() + 1;
      }
    } catch (StoreException compacted) {
      history.checkCompacted(next);
      world.coverage().reach(Mark.WATCH_COMPACTED);
      next = now.watchableRevision();
      connect(store);
    }
  }

  /// Checks that no event up to this revision is missing.
  void checkComplete(long revision) {
    clients.history().checkEvents(next, revision, keys, List.of());
  }
}
