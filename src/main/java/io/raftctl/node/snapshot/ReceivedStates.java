package io.raftctl.node.snapshot;

import io.raftctl.node.Applier;
import io.raftctl.node.values.ValueLoader;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.IncomingReader;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Loads the snapshots that a node has received, and hands their states to the applier.
///
/// A snapshot is usually loaded while it arrives, on a thread of its own. If the node's own state
/// is large, both might not fit into the heap. Then the snapshot is only verified at first. When
/// the core installs it, the applier discards the old state, and waits until the new one is loaded.
public final class ReceivedStates {
  /// After a full disk: 0.75 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 50;

  private final SnapshotStore store;
  private final SessionMachine machine;
  private final ValueStore values;
  private final SnapshotSaver saver;
  private final Executor moving;
  private final Executor loading;

  /// The snapshots that are not installed yet, by the index of their last entry.
  private final ConcurrentNavigableMap<Long, Received> received = new ConcurrentSkipListMap<>();

  /// The states that were loaded after their installation.
  private final Queue<Received> loadedLate = new ConcurrentLinkedQueue<>();

  /// The installed snapshot for which the applier waits, or null. Changed by the loop's thread.
  private volatile @Nullable EntryId awaited;

  /// The load of the snapshot that is being received. Changed by the thread that receives.
  private volatile @Nullable Load load;

  private volatile boolean isRetryDue;
  private int ticks;

  /// @param state null if the snapshot is only verified
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  private record Received(byte[] configuration, @Nullable AppliedState state, ValueLoader loader) {}

  private record Load(IncomingReader reader, FutureTask<Received> task) {
    /// Waits for the result. If no other thread has begun the load, this one does it.
    Received await() throws IOException {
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

  ReceivedStates(
      SnapshotStore store,
      SessionMachine machine,
      ValueStore values,
      SnapshotSaver saver,
      Snapshots.Environment environment) {
    this.store = store;
    this.machine = machine;
    this.values = values;
    this.saver = saver;
    this.moving = environment.moving();
    this.loading = environment.loading();
  }

  /// Begins to load a partly received snapshot, unless that is in progress. The thread that
  /// receives calls it.
  void loadAhead(Snapshot snapshot) {
    if (currentLoad() == null && store.receiver().isReadable()) {
      loading.execute(newLoad(snapshot).task);
    }
  }

  /// Ends a load that waits for more parts. Any thread may call this.
  public void cancelLoad() {
    Load current = currentLoad();
    if (current != null) {
      current.reader.cancel();
    }
  }

  /// Verifies a complete snapshot and adds it to the directory, on the thread that receives.
  void finish(Snapshot snapshot) throws IOException {
    Load begun = currentLoad();
    Received loaded;
    try {
      loaded = store.receiver().finish(() -> (begun == null ? newLoad(snapshot) : begun).await());
    } catch (IOException e) {
      if (begun != null) {
        discard(begun);
      }
      throw e;
    } finally {
      load = null;
    }
    publish(loaded);
    received.put(snapshot.last().index(), loaded);
  }

  /// A load may succeed although the sync fails. One that fails removes its own files.
  private static void discard(Load ended) {
    try {
      ended.await().loader.discard();
    } catch (IOException | StorageException e) {
      // The caller reports the failure.
    }
  }

  private @Nullable Load currentLoad() {
    Load current = load;
    return current == null || current.reader.isCancelled() ? null : current;
  }

  private Load newLoad(Snapshot snapshot) {
    StoreMachine keys = machine.store();
    boolean loadsLater =
        awaited != null || (keys != null && keys.heapBytes() > values.options().oldStateBytesMax());
    IncomingReader incoming = store.receiver().newReader();
    Load created = new Load(incoming, new FutureTask<>(() -> read(incoming, snapshot, loadsLater)));
    load = created;
    return created;
  }

  private Received read(IncomingReader incoming, Snapshot snapshot, boolean loadsLater)
      throws IOException {
    ValueLoader loader = new ValueLoader(values);
    try {
      return incoming.load(
          reader ->
              loadsLater ? verified(reader, loader) : loadedInPlace(snapshot, reader, loader));
    } catch (IOException | StorageException e) {
      loader.discard();
      throw e;
    }
  }

  private void publish(Received loaded) throws IOException {
    OptionalInt file = loaded.loader.ownFile();
    try {
      if (loaded.state != null && file.isPresent()) {
        store
            .receiver()
            .publishAsValueFile(
                file.getAsInt(), loaded.configuration, loaded.state::writeCheckpoint);
      } else {
        store.receiver().publish();
      }
    } catch (NoRoomException e) {
      loaded.loader.discard();
      throw e;
    } catch (IOException e) {
      loaded.loader.release(); // The checkpoint may have its name already, so its files stay.
      throw e;
    }
  }

  /// The large values stay in the received file if a checkpoint may refer to them, and if the file
  /// is not too long for a value file.
  private Received loadedInPlace(Snapshot snapshot, SnapshotReader reader, ValueLoader loader)
      throws IOException {
    AppliedState.requireConfiguration(reader);
    if (AppliedState.formats(reader.header().configuration()) >= FormatVersion.RELEASE_0_5
        && snapshot.bytes() <= Integer.MAX_VALUE) {
      loader.leaveValuesInPlace();
    }
    return loaded(reader, loader);
  }

  private static Received verified(SnapshotReader reader, ValueLoader loader) throws IOException {
    var _ = reader.verify();
    AppliedState.requireConfiguration(reader);
    return new Received(reader.header().configuration(), null, loader);
  }

  private Received loaded(SnapshotReader reader, ValueLoader loader) throws IOException {
    AppliedState state = AppliedState.loader(machine, loader).load(reader);
    return new Received(state.configuration(), state, loader);
  }

  /// The members by a received snapshot; null if it names none, or is installed already.
  @Nullable Configuration members(EntryId last) {
    Received known = received.get(last.index());
    return known == null || known.configuration.length == 0
        ? null
        : ConfigurationFormat.decode(known.configuration);
  }

  /// Replaces the applier's state by that of a received snapshot, now or after it is loaded.
  public void install(EntryId last, Applier applier) {
    Received known = received.get(last.index());
    if (known == null) {
      throw new AssertionError("no snapshot up to " + last + " was received");
    }
    EntryId earlier = awaited;
    if (earlier != null && earlier.index() >= last.index()) {
      return;
    }
    if (known.state != null) {
      awaited = null;
      applier.restore(known.state);
    } else if (last.index() > applier.applied().index()) {
      awaited = last;
      applier.discardState();
      moving.execute(this::loadAwaited);
    }
  }

  private void loadAwaited() {
    EntryId last = awaited;
    if (last == null) {
      return;
    }
    ValueLoader loader = new ValueLoader(values);
    try {
      loadedLate.add(store.reload(last, reader -> loaded(reader, loader)));
      values.wakeLoop();
    } catch (NoRoomException e) {
      loader.discard();
      isRetryDue = true;
    } catch (IOException e) {
      throw StorageException.failed(e); // The node has no state, and its next start gets one.
    }
  }

  /// Gives the applier the state for which it waits, if that is loaded by now.
  public void restoreLoaded(Applier applier) {
    for (Received late = loadedLate.poll(); late != null; late = loadedLate.poll()) {
      if (late.state != null && late.state.last().equals(awaited)) {
        awaited = null;
        applier.restore(late.state);
      }
      release(late);
    }
  }

  /// Whether the node has no state, because the disk is too full for the values of a snapshot.
  public boolean lacksRoom() {
    return isRetryDue;
  }

  public void tick() {
    if (isRetryDue && ++ticks % RETRY_TICKS == 0) {
      isRetryDue = false;
      moving.execute(this::loadAwaited);
    }
  }

  /// Forgets received states up to `last`: they are installed or not needed.
  ///
  /// @return the received state up to `last`; null if there is none
  public @Nullable AppliedState settled(EntryId last) {
    Received known = received.get(last.index());
    Map<Long, Received> older = received.headMap(last.index(), true);
    older.values().forEach(this::release);
    older.clear();
    return known == null ? null : known.state;
  }

  private void release(Received ended) {
    ended.loader.release();
    if (ended.loader.hasCopied()) {
      saver.wantCheckpoint();
    }
  }
}
