package io.raftctl.node.snapshot;

import io.raftctl.node.values.ValueLoader;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.HardState;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.statemachine.StoreMachine;
import io.raftctl.statemachine.session.SessionMachine;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.ReserveFile;
import io.raftctl.storage.StorageException;
import io.raftctl.storage.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's data on disk: its log, and the snapshots that replace earlier entries.
///
/// @param snapshotBytes the least number of log bytes between two snapshots, unless one is needed
///   earlier
public record NodeStorage(LogStore log, SnapshotStore snapshots, long snapshotBytes)
    implements AutoCloseable {
  /// The state machine's position after a start.
  ///
  /// @param last the last entry in the loaded state
  /// @param configuration the data of the latest configuration entry up to there; empty if there is
  ///   none
  public record Recovered(EntryId last, byte[] configuration) {
    /// The position of an empty state machine.
    public static final Recovered NOTHING = new Recovered(EntryId.NONE, new byte[0]);

    /// The members by the snapshot, or null if it has none.
    public @Nullable Configuration members() {
      return configuration.length == 0 ? null : ConfigurationFormat.decode(configuration);
    }
  }

  /// Loads the state machine from the newest usable snapshot at a start, and makes the log fit it.
  ///
  /// A snapshot may be ahead of the log or contradict it. Then a crash interrupted the installation
  /// of a leader's snapshot, or this node took a snapshot with entries that were committed but not
  /// synced here yet. A snapshot holds only committed entries, so it replaces the log.
  ///
  /// If no intact snapshot reaches the log, the state machine stays empty, and the core asks a peer
  /// for a snapshot ([io.raftctl.raft.repair]).
  public Recovered recover(SessionMachine machine, ValueStore values) {
    StoreMachine store = machine.store();
    if (store != null) {
      store.keepValuesIn(values);
    }
    SnapshotStore.Loaded<AppliedState> loaded = load(machine, values, true);
    if (loaded == null) {
      return Recovered.NOTHING;
    }
    EntryId last = loaded.snapshot().last();
    if (!log.terms().contains(last)) {
      HardState known = log.hardState();
      if (!known.lost() && known.term() < last.term()) {
        // This node cannot have voted in the snapshot's term, because a vote is synced together
        // with its term.
        log.write(new HardState(last.term(), null), List.of());
      }
      log.startAfter(last);
      log.sync();
    }
    machine.restore(loaded.value().state());
    return new Recovered(last, loaded.value().configuration());
  }

  /// After a crash, a received snapshot may lie beside the state that it replaces, and its values
  /// may need that space.
  private SnapshotStore.@Nullable Loaded<AppliedState> load(
      SessionMachine machine, ValueStore values, boolean mayMakeRoom) {
    ValueLoader loader = new ValueLoader(values);
    try {
      var loaded = snapshots.load(log.terms().base(), AppliedState.loader(machine, loader));
      loader.release();
      if (loader.hasCopied()) {
        values.setCopiedAtStart();
      }
      return loaded;
    } catch (StorageException e) {
      if (!mayMakeRoom || !held().isEmpty() || !(e.getCause() instanceof NoRoomException)) {
        throw e;
      }
      loader.discard();
      makeRoom(values);
      return load(machine, values, false);
    }
  }

  private void makeRoom(ValueStore values) {
    try {
      new ReserveFile(values.files().disk()).remove();
      snapshots.removeOlderBeforeLoad();
    } catch (IOException e) {
      throw StorageException.failed(e);
    }
  }

  /// The snapshots on disk.
  public List<Snapshot> held() {
    return snapshots.snapshots();
  }

  @Override
  public void close() {
    snapshots.close();
    log.close();
  }
}
