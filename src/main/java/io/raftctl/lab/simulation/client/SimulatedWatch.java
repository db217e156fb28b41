package io.raftctl.lab.simulation.client;

import io.raftctl.lab.simulation.invariants.WatchCheck;
import io.raftctl.lab.simulation.world.SimulatedNode;
import io.raftctl.store.request.KeyRange;
import java.time.Duration;

/// A client that watches keys until the end of the run. If its watch ends, it starts another one:
/// at the next revision, or with the next change if that revision was compacted.
final class SimulatedWatch {
  /// After this many connections, the client pauses until the faults have ended. A long run would
  /// otherwise spend most of its steps on quiet watches.
  private static final int CONNECTIONS_MAX = 12;

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final StoreClients clients;
  private final ClientProcess process;
  private final KeyRange keys;

  private SimulatedFeed feed;

  /// The number of connections that `feed` may open before the client pauses.
  private int connectionsLeft = CONNECTIONS_MAX;

  private boolean isPaused;
  private boolean closed;

  /// @param from the first revision; 0 to begin with the next change
  SimulatedWatch(StoreClients clients, ClientProcess process, KeyRange keys, long from) {
    this.clients = clients;
    this.process = process;
    this.keys = keys;
    this.feed = feed(from);
  }

  private SimulatedFeed feed(long from) {
    return new SimulatedFeed(
        clients, process, keys, from, _ -> pauseIfDue(), () -> process.after(PAUSE, this::restart));
  }

  WatchCheck.Start begin(SimulatedNode node) {
    return feed.connect(node);
  }

  private void pauseIfDue() {
    if (feed.connections() >= connectionsLeft && !clients.world().isSettling()) {
      feed.close();
      isPaused = true;
    }
  }

  private void restart() {
    connectionsLeft -= Math.max(1, feed.connections());
    isPaused = connectionsLeft <= 0 && !clients.world().isSettling();
    if (!isPaused && !closed) {
      feed = feed(clients.history().mayBeCompacted(feed.next()) ? 0 : feed.next());
      feed.connect();
    }
  }

  /// Ends the pause, once the clients have stopped.
  void resume() {
    if (isPaused) {
      restart();
    }
  }

  /// Ends the watch if the client has all events up to this revision, and returns whether it has.
  boolean closeIfComplete(long revision) {
    closed = feed.next() > 0 && !clients.history().hasEvents(feed.next(), revision, keys);
    if (closed) {
      feed.close();
    }
    return closed;
  }

  @Override
  public String toString() {
    return "the watch of " + keys + " at revision " + feed.next();
  }
}
