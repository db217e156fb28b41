package io.raftctl.storage.snapshot;

import io.raftctl.raft.Snapshot;
import io.raftctl.storage.Disk;
import io.raftctl.storage.values.ValueFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Stores the parts of a peer's snapshot, and adds the complete snapshot to a [SnapshotStore].
///
/// A partly received snapshot survives a restart, and is verified at its end. It is removed once
/// another snapshot has all its entries.
///
/// Only the thread that receives calls the methods, unless they say otherwise.
public final class SnapshotReceiver {
  /// Stands for the term of a part that this node has requested. No leader has this term.
  public static final long REQUESTED = 0;

  private final Disk disk;
  private final SnapshotStore store;
  private volatile @Nullable IncomingSnapshot incoming;

  /// The last snapshot that became a checkpoint. The store knows it only by its last entry.
  private @Nullable Snapshot converted;

  /// Waits for the result of [IncomingReader#load].
  @FunctionalInterface
  public interface Loading<T> {
    T await() throws IOException;
  }

  SnapshotReceiver(Disk disk, SnapshotStore store) {
    this.disk = disk;
    this.store = store;
  }

  /// Continues with a file of the previous process.
  void resume(String name) throws IOException {
    IncomingSnapshot found = IncomingSnapshot.resume(disk, name);
    if (incoming != null || found == null) {
      disk.remove(name);
      if (found != null) {
        found.close();
      }
    } else {
      incoming = found;
    }
  }

  /// Whether the store has this snapshot already.
  public boolean has(Snapshot snapshot) {
    List<Snapshot> held = store.snapshots();
    return snapshot.equals(converted)
        ? held.stream().anyMatch(own -> own.last().equals(snapshot.last()))
        : held.contains(snapshot);
  }

  /// Stores a part of a snapshot from a leader, if it continues the stored part.
  ///
  /// @param term the leader's term, or [#REQUESTED]. While one snapshot is being received, an
  ///   unrequested part of another snapshot is ignored if it comes from an older leader. From the
  ///   same leader, it is ignored unless its snapshot is newer
  /// @return how many bytes of the snapshot are stored now; -1 if the part belongs to another
  ///   snapshot and was ignored
  public long receive(long term, Snapshot snapshot, long position, ByteBuffer data)
      throws IOException {
    IncomingSnapshot current = incoming;
    if (current == null || !current.snapshot().equals(snapshot)) {
      if (current != null && !current.isReplacedBy(term, snapshot)) {
        return -1;
      }
      abandon();
      current = IncomingSnapshot.create(disk, snapshot);
      incoming = current;
    }
    return current.take(term, position, data);
  }

  /// Whether [#newReader] may be called. After a restart or a failed sync, that needs a sync.
  public boolean isReadable() {
    return current().isReadable();
  }

  /// A reader of the snapshot that is being received. It replaces the previous one.
  public IncomingReader newReader() {
    return current().newReader(store);
  }

  /// Syncs the completely received snapshot.
  public void sync() throws IOException {
    current().sync();
  }

  /// Waits until the synced snapshot is loaded. [#publish] or [#publishAsValueFile] follows.
  ///
  /// @throws SnapshotDamagedException if it is not intact; then it has to be received again
  public <T> T finish(Loading<T> loading) throws IOException {
    try {
      return loading.await();
    } catch (SnapshotDamagedException e) {
      abandon();
      throw e;
    }
  }

  /// Adds the loaded snapshot to the store.
  public void publish() throws IOException {
    IncomingSnapshot received = current();
    end();
    store.publish(received.name(), received.snapshot(), null);
  }

  /// Turns the file of the loaded snapshot into a value file, and adds a checkpoint to the store
  /// instead. So its large values are written only once. After a crash between these two steps, no
  /// checkpoint refers to the value file, and the snapshot is received again.
  ///
  /// @param number the number of the value file, from [ValueFiles#nextNumber]
  /// @param checkpoint writes the loaded state, as for [SnapshotStore#saveCheckpoint]
  public void publishAsValueFile(int number, byte[] configuration, SnapshotStore.Body checkpoint)
      throws IOException {
    IncomingSnapshot received = current();
    Snapshot snapshot = received.snapshot();
    String temporary = SnapshotNames.TEMPORARY_OF_RECEIVED;
    Checkpoint written =
        store.writeCheckpoint(temporary, snapshot.last(), configuration, checkpoint);
    end();
    disk.rename(received.name(), ValueFiles.name(number));
    store.values().grown(number, snapshot.bytes());
    disk.syncDirectory();
    store.publish(temporary, Snapshot.unidentified(snapshot.last()), written);
    converted = snapshot;
  }

  private IncomingSnapshot current() {
    return Objects.requireNonNull(incoming, "a snapshot is being received");
  }

  /// Whether a snapshot was received in part, and another one on this disk has all its entries. The
  /// rest of it may never arrive, because this node does not need it. Any thread may call this.
  public boolean isOutdated() {
    IncomingSnapshot current = incoming;
    List<Snapshot> held = store.snapshots();
    return current != null
        && !held.isEmpty()
        && current.snapshot().last().index() <= held.getLast().last().index();
  }

  /// Removes such a partly received snapshot.
  public void removeOutdated() throws IOException {
    if (isOutdated()) {
      abandon();
    }
  }

  /// Removes the file that is being received, and others that could not be removed earlier.
  private void abandon() throws IOException {
    end();
    for (String name : disk.list()) {
      if (SnapshotNames.isReceived(name)) {
        disk.remove(name);
      }
    }
  }

  /// Closes the file that is being received, and forgets it.
  void end() throws IOException {
    IncomingSnapshot open = incoming;
    if (open != null) {
      incoming = null;
      open.close();
    }
  }
}
