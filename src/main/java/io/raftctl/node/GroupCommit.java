package io.raftctl.node;

import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/// Writes and syncs the log beside the turns, so that heartbeats and messages do not wait for the
/// disk. Turns that end during a sync share the next one. After a failure, no turn is ever reported
/// as synced.
final class GroupCommit implements Syncer {
  private final DeferredLog log;
  private final Executor writes;
  private final Executor syncs;
  private final LongConsumer synced;
  private final NodeCounters counters;

  // Guarded by this object.
  private long requestedTurn;
  private boolean isRunning;

  /// @param synced called with the last turn whose writes are all durable
  GroupCommit(
      DeferredLog log,
      Executor writes,
      Executor syncs,
      LongConsumer synced,
      NodeCounters counters) {
    this.log = log;
    this.writes = writes;
    this.syncs = syncs;
    this.synced = synced;
    this.counters = counters;
  }

  @Override
  public void request(long turn) {
    synchronized (this) {
      requestedTurn = turn;
      if (isRunning) {
        return;
      }
      isRunning = true;
    }
    writes.execute(this::write);
  }

  /// The turn is read first, because the write may miss the entries of later turns.
  private void write() {
    long turn = requestedTurn();
    counters.syncBegins();
    log.writeDeferred();
    syncs.execute(() -> sync(turn));
  }

  private void sync(long turn) {
    log.syncWritten();
    counters.synced();
    synced.accept(turn);
    if (continuesAfter(turn)) {
      writes.execute(this::write);
    }
  }

  private synchronized long requestedTurn() {
    return requestedTurn;
  }

  private synchronized boolean continuesAfter(long turn) {
    isRunning = requestedTurn > turn;
    return isRunning;
  }
}
