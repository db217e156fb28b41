package io.raftctl.node;

import io.raftctl.storage.LogStore;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Syncs the store on a thread of its own, so that heartbeats and messages do not wait for the
/// disk. Turns that end during a sync share the next one (group commit).
final class SyncThread implements Syncer {

  private final LogStore store;
  private final LongConsumer synced;
  private final Consumer<Throwable> failed;
  private final NodeCounters counters;
  private final Thread thread;

  // Guarded by this object.
  private long requestedTurn;
  private boolean closed;

  /// @param synced called with the last turn whose writes are all durable
  /// @param failed called with the error that ended the thread
  SyncThread(
      String name,
      LogStore store,
      LongConsumer synced,
      Consumer<Throwable> failed,
      NodeCounters counters) {
    this.store = store;
    this.synced = synced;
    this.failed = failed;
    this.counters = counters;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  @Override
  public synchronized void request(long turn) {
    requestedTurn = turn;
    notifyAll();
  }

  /// Waits for the current sync and starts no other. The thread is not interrupted: that would
  /// close the files during the sync.
  void close() throws InterruptedException {
    synchronized (this) {
      closed = true;
      notifyAll();
    }
    thread.join();
  }

  private void run() {
    try {
      for (long turn = awaitRequest(0); turn > 0; turn = awaitRequest(turn)) {
        counters.syncBegins();
        store.sync();
        counters.synced();
        synced.accept(turn);
      }
    } catch (InterruptedException e) {
      failed.accept(e); // This thread is never interrupted.
    } catch (RuntimeException | Error e) {
      failed.accept(e);
    }
  }

  /// @return a requested turn later than `turn`, or 0 if the thread is to end
  private synchronized long awaitRequest(long turn) throws InterruptedException {
    while (requestedTurn <= turn && !closed) {
      wait();
    }
    return closed ? 0 : requestedTurn;
  }
}
