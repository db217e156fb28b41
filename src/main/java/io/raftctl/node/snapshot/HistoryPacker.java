package io.raftctl.node.snapshot;

import io.raftctl.node.values.ValueStore;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.store.keyspace.HistoryPacking;
import io.raftctl.store.keyspace.KeySpace;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Packs the store's history on the thread that saves snapshots. Owned by the loop's thread.
///
/// No snapshot may begin meanwhile. Its state would lack the values that were just written, so it
/// would remove their files.
final class HistoryPacker {
  /// 15 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int FULL_DISK_TICKS = 1000;

  private final StoreMachine keys;
  private final ValueStore values;
  private final Executor saving;
  private final HistoryPacking.Limits limits;
  private @Nullable CompletableFuture<HistoryPacking> running;
  private int ticksToWait;

  HistoryPacker(StoreMachine keys, ValueStore values, Executor saving) {
    this.keys = keys;
    this.values = values;
    this.saving = saving;
    this.limits = values.options().packing();
  }

  void tick() {
    ticksToWait = Math.max(0, ticksToWait - 1);
  }

  void startIfDue() {
    if (ticksToWait > 0) {
      return;
    }
    if (keys.state() instanceof KeySpace state && HistoryPacking.isDue(state, limits)) {
      CompletableFuture<HistoryPacking> result = new CompletableFuture<>();
      running = result;
      saving.execute(() -> pack(state, result));
    } else {
      ticksToWait = 1;
    }
  }

  private void pack(KeySpace state, CompletableFuture<HistoryPacking> result) {
    try {
      result.complete(HistoryPacking.run(state, limits, values::pack));
    } catch (IOException diskFull) {
      result.completeExceptionally(diskFull);
    }
    values.wakeLoop();
  }

  /// Puts the packed events into the state, if they are ready.
  ///
  /// @return false while the other thread is working
  boolean tryFinish() {
    if (running != null && running.isDone()) {
      if (running.isCompletedExceptionally()) {
        ticksToWait = FULL_DISK_TICKS;
      } else {
        keys.usePacked(running.resultNow().applyTo((KeySpace) keys.state()));
      }
      running = null;
    }
    return running == null;
  }
}
