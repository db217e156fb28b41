package io.raftctl.node.snapshot;

import io.raftctl.node.values.ValueLoader;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.IncomingReader;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotReceiver;
import java.io.IOException;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Loads a snapshot while it arrives, on a thread of its own, and adds it to the data directory.
///
/// The thread that receives calls the methods, except [#cancel].
public final class IncomingLoader {
  private final SnapshotReceiver receiver;
  private final SessionMachine machine;
  private final ValueStore values;
  private final Executor loading;
  private final BooleanSupplier isLoadDeferred;

  private volatile @Nullable Load load;

  private record Load(IncomingReader reader, FutureTask<LoadedSnapshot> task) {
    /// Waits for the result. If no other thread has begun the load, this one does it.
    LoadedSnapshot await() throws IOException {
      task.run();
      try {
        return task.get();
      } catch (InterruptedException e) {
        throw new AssertionError("threads that use a disk are not interrupted", e);
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case IOException failure -> throw failure;
          case RuntimeException failure -> throw failure;
          case Error failure -> throw failure;
          case null, default -> throw new AssertionError("a load throws nothing else", e);
        }
      }
    }
  }

  /// @param isLoadDeferred whether a snapshot is only verified, and loaded after its installation
  IncomingLoader(
      SnapshotReceiver receiver,
      SessionMachine machine,
      ValueStore values,
      Executor loading,
      BooleanSupplier isLoadDeferred) {
    this.receiver = receiver;
    this.machine = machine;
    this.values = values;
    this.loading = loading;
    this.isLoadDeferred = isLoadDeferred;
  }

  /// Begins to load a partly received snapshot, unless that is in progress.
  void begin(Snapshot snapshot) {
    if (currentLoad() == null && receiver.isReadable()) {
      loading.execute(newLoad(snapshot).task);
    }
  }

  /// Ends a load that waits for more parts. Any thread may call this.
  public void cancel() {
    Load current = currentLoad();
    if (current != null) {
      current.reader.cancel();
    }
  }

  /// Syncs a complete snapshot, while its load continues.
  void sync() throws IOException {
    Load begun = currentLoad();
    try {
      receiver.sync();
    } catch (IOException e) {
      load = null;
      if (begun != null) {
        discard(begun);
      }
      throw e;
    }
  }

  /// Verifies and loads the synced snapshot, or waits for that.
  LoadedSnapshot finish(Snapshot snapshot) throws IOException {
    Load begun = currentLoad();
    try {
      return receiver.finish(() -> (begun == null ? newLoad(snapshot) : begun).await());
    } finally {
      load = null;
    }
  }

  /// A load may succeed although the sync fails. One that fails removes its own files.
  private static void discard(Load ended) {
    try {
      ended.await().loader().discard();
    } catch (IOException | StorageException e) {
      // The caller reports the failure.
    }
  }

  private @Nullable Load currentLoad() {
    Load current = load;
    return current == null || current.reader.isCancelled() ? null : current;
  }

  private Load newLoad(Snapshot snapshot) {
    // The values of a long snapshot are copied, and the node's own ones first make room for them.
    boolean loadsLater =
        isLoadDeferred.getAsBoolean() || (values.isUsed() && !fitsIntoValueFile(snapshot));
    IncomingReader incoming = receiver.newReader();
    Load created = new Load(incoming, new FutureTask<>(() -> read(incoming, snapshot, loadsLater)));
    load = created;
    return created;
  }

  private LoadedSnapshot read(IncomingReader incoming, Snapshot snapshot, boolean loadsLater)
      throws IOException {
    ValueLoader loader = new ValueLoader(values);
    try {
      return incoming.load(reader ->
          loadsLater
              ? LoadedSnapshot.verify(reader, loader)
              : loadedInPlace(snapshot, reader, loader));
    } catch (IOException | StorageException e) {
      loader.discard();
      throw e;
    }
  }

  /// Adds the loaded snapshot to the directory.
  void publish(LoadedSnapshot loaded) throws IOException {
    OptionalInt file = loaded.loader().ownFile();
    try {
      if (loaded.state() != null && file.isPresent()) {
        receiver.publishAsValueFile(
            file.getAsInt(), loaded.configuration(), loaded.state()::writeCheckpoint);
      } else {
        receiver.publish();
      }
    } catch (NoRoomException e) {
      loaded.loader().discard();
      throw e;
    } catch (IOException e) {
      loaded.loader().release(); // The checkpoint may have its name already, so its files stay.
      throw e;
    }
  }

  /// The large values stay in the received file, unless it is too long for a value file.
  private LoadedSnapshot loadedInPlace(Snapshot snapshot, SnapshotReader reader, ValueLoader loader)
      throws IOException {
    if (fitsIntoValueFile(snapshot)) {
      loader.leaveValuesInPlace();
    }
    return LoadedSnapshot.load(reader, machine, loader);
  }

  private boolean fitsIntoValueFile(Snapshot snapshot) {
    return snapshot.bytes() <= values.options().inPlaceBytesMax();
  }
}
