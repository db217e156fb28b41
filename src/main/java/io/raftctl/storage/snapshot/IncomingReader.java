package io.raftctl.storage.snapshot;

import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;

/// Reads a snapshot while it is being received, and waits for the bytes that are not stored yet.
///
/// One thread reads, and any thread may call the other methods. The reader is cancelled if the file
/// is abandoned, or if a sync of it fails. It also cancels itself if the transfer stalls, so that a
/// partly loaded state does not stay in the heap.
public final class IncomingReader {
  private final Disk.File file;
  private final String name;
  private final Snapshot snapshot;
  private final SnapshotStore store;
  private final Duration stallMax;

  // Guarded by this object.
  private long stored;
  private boolean isCancelled;

  IncomingReader(
      Disk.File file, String name, Snapshot snapshot, SnapshotStore store, Duration stallMax) {
    this.stallMax = stallMax;
    this.file = file;
    this.name = name;
    this.store = store;
    this.snapshot = snapshot;
  }

  /// Verifies and loads the snapshot. Until it is synced, the result must not be used.
  ///
  /// @throws SnapshotDamagedException if it is not intact, or if the reader is cancelled
  public <T> T load(SnapshotStore.Loader<T> loader) throws IOException {
    SnapshotStore.Loaded<T> loaded = store.read(new FileInput(this::read), name, loader);
    if (!loaded.snapshot().equals(snapshot)) {
      throw new SnapshotDamagedException(name, 0, "it is not the announced snapshot");
    }
    return loaded.value();
  }

  private int read(ByteBuffer target, long position) throws IOException {
    int count = (int) Math.min(target.remaining(), awaitByte(position));
    return file.read(target.limit(target.position() + count), position);
  }

  synchronized void stored(long length) {
    stored = length;
    notifyAll();
  }

  /// Makes all further reads fail.
  public synchronized void cancel() {
    isCancelled = true;
    notifyAll();
  }

  public synchronized boolean isCancelled() {
    return isCancelled;
  }

  /// Waits until the byte at this position is stored.
  ///
  /// @return the number of stored bytes from there on; 0 at the end of the snapshot
  @SuppressWarnings("WaitNotInLoop") // A spurious wakeup only restarts the load.
  private synchronized long awaitByte(long position) throws IOException {
    if (!isCancelled && position == stored && position < snapshot.bytes()) {
      try {
        wait(stallMax.toMillis());
      } catch (InterruptedException e) {
        throw new AssertionError("threads that use a disk are not interrupted", e);
      }
      isCancelled |= position == stored;
    }
    if (isCancelled) {
      throw new IOException("the transfer has stopped");
    }
    return stored - position;
  }
}
