package io.raftctl.node.snapshot;

import io.raftctl.node.space.FreeSpace;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.store.keyspace.KeySpace;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Decides by the sizes of the log and of the last snapshot whether the next one is due, and plans
/// the free space for it. Owned by the loop's thread.
///
/// A snapshot is due when the log since the last one has the configured size, and is long enough to
/// be worth the writes: as long as the last snapshot, or four times as long as the last checkpoint.
/// A node with few writes has the time for more checkpoints, which shorten its next start: a log as
/// long as the last checkpoint is enough. While a peer catches up, only the first rule counts, so
/// that a transfer has time to finish.
///
/// A snapshot is also due when most of a large store has been deleted. It is cheap then, and a
/// start would otherwise load all those keys only to delete them again.
final class SnapshotSchedule {
  private static final int LOG_BYTES_PER_CHECKPOINT_BYTE = 4;

  /// A node is quiet if so many ticks bring less than this part of the configured size: by default,
  /// 1 MiB in 1.5 s.
  private static final int QUIET_TICKS = 100;

  private static final int QUIET_DIVISOR = 64;

  /// A store has shrunk if at most this part of it is left.
  private static final int SHRUNK_DIVISOR = 4;

  /// The free space is measured so often while entries of the size of a value file are applied.
  private static final int MEASUREMENTS_PER_FILE = 16;

  private final NodeStorage storage;
  private final SnapshotStore store;
  private final ValueStore values;
  private final FreeSpace space;

  /// Null for a program, which has no commands that are known to free space.
  private final @Nullable StoreMachine keys;

  /// Bytes of entries applied since the last snapshot was taken.
  private long bytes;

  /// The highest value of `bytes` so far.
  private long bytesMax;

  /// The largest size that the store has had since the last snapshot was taken.
  private long storeBytesMax;

  private long unmeasuredBytes;

  /// The bytes of entries in the current period of [#QUIET_TICKS].
  private long recentBytes;

  private boolean isQuiet;

  /// The newest snapshot and its two sizes, so that not every turn looks them up.
  private @Nullable Snapshot measured;

  private long wholeBytes;
  private long fileBytes;

  SnapshotSchedule(
      NodeStorage storage, ValueStore values, FreeSpace space, @Nullable StoreMachine keys) {
    this.storage = storage;
    this.store = storage.snapshots();
    this.values = values;
    this.space = space;
    this.keys = keys;
  }

  void entriesApplied(long newBytes) {
    storeBytesMax = Math.max(storeBytesMax, storeBytes());
    bytes += newBytes;
    recentBytes += newBytes;
    unmeasuredBytes += newBytes;
    if (unmeasuredBytes >= values.options().fileBytes() / MEASUREMENTS_PER_FILE) {
      unmeasuredBytes = 0;
      planSpace();
      if (space.isWatched()) {
        values.execute(space::measure);
      }
    }
  }

  void tick(long ticks) {
    if (ticks % QUIET_TICKS == 0) {
      isQuiet = recentBytes < storage.snapshotBytes() / QUIET_DIVISOR;
      recentBytes = 0;
    }
  }

  void snapshotBegins() {
    bytes = 0;
    storeBytesMax = 0;
  }

  private long storeBytes() {
    return keys == null ? 0 : ((KeySpace) keys.state()).bytes();
  }

  private boolean hasShrunk() {
    long now = storeBytes();
    return storeBytesMax - now >= storage.snapshotBytes() && now <= storeBytesMax / SHRUNK_DIVISOR;
  }

  /// The size of the entries that were applied since the last snapshot was taken.
  long logBytes() {
    return bytes;
  }

  /// The size of the newest snapshot's file.
  long fileBytes() {
    return fileBytes;
  }

  /// The size of the value files and of the newest snapshot.
  long storedBytes() {
    return values.files().bytes() + fileBytes;
  }

  void planSpace() {
    bytesMax = Math.max(bytesMax, bytes);
    if (keys != null) {
      space.plan(Math.max(bytesMax, storedBytes()), storeBytes(), checkpointBytes());
    }
  }

  /// The size of the newest snapshot without large values, which a restored one still contains.
  private long checkpointBytes() {
    return fileBytes == wholeBytes ? Math.max(0, fileBytes - values.files().bytes()) : fileBytes;
  }

  /// Whether the log since the newest snapshot is longer than its file. Writing a new one then
  /// takes less time than a new member would need for these entries.
  boolean isOutdated() {
    List<Snapshot> held = store.snapshots();
    return !held.isEmpty() && bytes > store.fileBytes(held.getLast());
  }

  void measureNewest() {
    List<Snapshot> held = store.snapshots();
    if (held.isEmpty()) {
      // A reserve for a removed snapshot would take the space of the next one.
      measured = null;
      wholeBytes = 0;
      fileBytes = 0;
    } else if (!held.getLast().equals(measured)) {
      measured = held.getLast();
      wholeBytes = store.wholeBytes(measured);
      fileBytes = store.fileBytes(measured);
    }
  }

  boolean isDue(BooleanSupplier isPeerCatchingUp) {
    if (bytes >= Math.max(values.options().fileBytes() / 2, fileBytes)
        && space.isNearlyFull()
        && (space.isLow() || !isPeerCatchingUp.getAsBoolean())) {
      return true;
    }
    if (hasShrunk() && !isPeerCatchingUp.getAsBoolean()) {
      return true;
    }
    if (bytes < storage.snapshotBytes() || store.snapshots().isEmpty()) {
      return bytes >= storage.snapshotBytes();
    }
    long worthwhileBytes = (isQuiet ? 1 : LOG_BYTES_PER_CHECKPOINT_BYTE) * fileBytes;
    return bytes >= wholeBytes || (bytes >= worthwhileBytes && !isPeerCatchingUp.getAsBoolean());
  }
}
