package io.raftctl.node.snapshot;

import io.raftctl.raft.SnapshotChunk;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Measures how long a node's disk has had no space for the snapshot that it is being sent. The
/// loop's thread calls the methods, except [#add].
final class RefusedChunks {
  /// The time in which cleaning, or the operator, can make room for a snapshot: 7.5 s by default.
  private static final int WAIT_TICKS = 500;

  /// After this time without a refused chunk, the wait begins anew.
  private static final int GAP_TICKS = 2000;

  /// The last refused chunk, until the next turn.
  private final AtomicReference<@Nullable SnapshotChunk> last = new AtomicReference<>();

  private long firstTick;
  private long lastTick = Long.MIN_VALUE;

  void add(SnapshotChunk chunk) {
    last.set(chunk);
  }

  boolean isEmpty() {
    return last.get() == null;
  }

  /// Removes the last chunk, and returns it if the wait is over. Otherwise it returns null.
  @Nullable SnapshotChunk takeOverdue(long tick) {
    SnapshotChunk chunk = last.getAndSet(null);
    if (chunk == null) {
      return null;
    }
    if (lastTick < tick - GAP_TICKS) {
      firstTick = tick;
    }
    lastTick = tick;
    return tick - firstTick >= WAIT_TICKS ? chunk : null;
  }

  void restartWait(long tick) {
    firstTick = tick;
  }
}
