package io.raftctl.node;

import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.EntryId;
import io.raftctl.storage.CommitFile;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executor;

/// Keeps the [CommitFile] up to date. Nothing waits for it. The loop's thread calls it, and another
/// thread writes.
final class CommitSaver {
  /// The shortest time between two writes. A crash forgets the commits of about this time.
  private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

  private final CommitFile file;
  private final Executor writes;
  private final NodeClock clock;
  private EntryId latest = EntryId.NONE;
  private long nextWriteNanos;
  private volatile EntryId saved = EntryId.NONE;
  private volatile boolean isWriting;

  CommitSaver(CommitFile file, Executor writes, NodeClock clock) {
    this.file = file;
    this.writes = writes;
    this.clock = clock;
    this.nextWriteNanos = clock.steadyNanos();
  }

  /// @param committed see [io.raftctl.raft.DivergenceCheck#entryToSave]
  void turned(EntryId committed) {
    if (committed.index() > latest.index()) {
      latest = committed;
    }
    if (!isWriting && !latest.equals(saved) && clock.steadyNanos() - nextWriteNanos >= 0) {
      isWriting = true;
      nextWriteNanos = clock.steadyNanos() + PAUSE_NANOS;
      EntryId next = latest;
      writes.execute(() -> write(next));
    }
  }

  private void write(EntryId committed) {
    try {
      file.write(committed);
      saved = committed;
    } catch (IOException e) {
      // A later turn tries again. The writes of the log report a full or failing disk.
    }
    isWriting = false;
  }

  /// Saves the latest commit. The loop and the executor must have ended.
  void close() {
    if (!latest.equals(saved)) {
      write(latest);
    }
  }
}
