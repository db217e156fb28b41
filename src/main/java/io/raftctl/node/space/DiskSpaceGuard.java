package io.raftctl.node.space;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.storage.LogStore;
import io.raftctl.storage.WriteLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Reserves disk space before each turn for everything that the turn may write, and tells the core
/// if there is too little. Owned by the loop's thread.
///
/// While the disk is full, the guard tries again at a bounded rate. From time to time it requests a
/// snapshot, which allows older entries to be deleted.
public final class DiskSpaceGuard {
  /// 0.75 s with the default heartbeat interval of 75 ms, which has 5 ticks.
  private static final int RETRY_TICKS = 50;

  /// One in this many retries requests a snapshot. Snapshots may be large, and an attempt that
  /// fails wastes the writes.
  private static final int SNAPSHOT_RETRIES = 20;

  private final LogStore store;
  private final Runnable wantSnapshot;
  private final BooleanSupplier valuesAreUnwritten;
  private final BooleanSupplier dataLacksRoom;

  /// A received snapshot that cannot be installed until there is room, or null.
  private Input.@Nullable SnapshotReceived heldBack;

  private boolean wasShort;
  private boolean wasLimited;
  private boolean isLogFull;
  private int ticks;
  private int retries;

  /// @param wantSnapshot requests a snapshot as soon as possible
  /// @param valuesAreUnwritten whether applied values wait in the heap for space
  /// @param dataLacksRoom whether the disk is too full for more data, even if the log has space
  public DiskSpaceGuard(
      LogStore store,
      Runnable wantSnapshot,
      BooleanSupplier valuesAreUnwritten,
      BooleanSupplier dataLacksRoom) {
    this.valuesAreUnwritten = valuesAreUnwritten;
    this.dataLacksRoom = dataLacksRoom;
    this.store = store;
    this.wantSnapshot = wantSnapshot;
  }

  /// Whether the disk is full.
  public boolean isShort() {
    return wasShort;
  }

  /// Whether the log has no space even for a deletion.
  public boolean isLogFull() {
    return isLogFull;
  }

  /// Reserves space for the inputs that have arrived.
  ///
  /// @param configurationBytes the most data of a configuration that the core may append without a
  ///   request among these inputs
  /// @param isLimited whether the free space belongs to a snapshot, so that most commands have to
  ///   wait
  /// @return the inputs for the core. While the disk is full, and once when it has space again, the
  ///   first one is [Input.RoomLeft]. A received snapshot is held back until there is room to start
  ///   the log anew
  public List<Input> reserveFor(List<Input> arrived, int configurationBytes, boolean isLimited) {
    if (!isLimited) {
      retry(arrived);
    }
    WriteLimits demand = demand(arrived, configurationBytes);
    if (heldBack != null) {
      demand = demand.andNewLog();
    }
    DiskSpace room = store.reserve(demand);
    isLogFull = room.isShort() && !room.takesDeletions();
    if (dataLacksRoom.getAsBoolean()) {
      room = room.onFullDisk();
    }
    if (!room.isShort() && !wasShort && !isLimited && !wasLimited) {
      return arrived;
    }
    wasLimited = isLimited;
    if (room.isShort() && !wasShort) {
      wantSnapshot.run();
    }
    wasShort = room.isShort();
    List<Input> inputs = new ArrayList<>();
    inputs.add(new Input.RoomLeft(isLimited ? room.forShortCommands() : room));
    boolean canStart = !demand.newLog() || store.canStartNewLog();
    if (canStart && heldBack != null) {
      inputs.add(heldBack);
      heldBack = null;
    }
    for (Input input : arrived) {
      if (!canStart && input instanceof Input.SnapshotReceived received) {
        holdBack(received);
      } else {
        inputs.add(input);
      }
    }
    return inputs;
  }

  /// Keeps only the newest snapshot.
  private void holdBack(Input.SnapshotReceived received) {
    if (heldBack == null || heldBack.last().index() <= received.last().index()) {
      heldBack = received;
    }
  }

  private void retry(List<Input> arrived) {
    if (!wasShort) {
      return;
    }
    for (Input input : arrived) {
      ticks += input instanceof Input.Tick ? 1 : 0;
    }
    if (ticks >= RETRY_TICKS) {
      ticks = 0;
      retries++;
      // The values get the space first. Without them there is no snapshot, and the log cannot
      // shrink.
      if (valuesAreUnwritten.getAsBoolean()) {
        retryCompaction();
      } else {
        store.makeRoom();
      }
      if (dataLacksRoom.getAsBoolean()) {
        var _ = store.removeSpares();
      }
      if (retries % SNAPSHOT_RETRIES == 0) {
        wantSnapshot.run();
      }
    }
  }

  /// The log remembers up to which index it may be compacted.
  private void retryCompaction() {
    store.compact(0);
  }

  /// The core appends at most one entry of its own in a turn: the one that opens a term, or a
  /// configuration.
  private static WriteLimits demand(List<Input> arrived, int configurationBytes) {
    int ownBytes = configurationBytes;
    WriteLimits demand = WriteLimits.NOTHING;
    for (Input input : arrived) {
      if (input instanceof Input.ChangeMembers request) {
        ownBytes += ConfigurationFormat.bytesMax(request.change());
      } else if (input instanceof Input.Propose proposal) {
        demand = demand.andData(proposal.data().length);
      } else if (input instanceof Input.SnapshotReceived) {
        demand = demand.andNewLog();
      } else if (input instanceof Input.Received received
          && received.message() instanceof Message.AppendEntries append) {
        for (Entry entry : append.entries()) {
          demand = demand.andData(entry.data().length);
        }
      }
    }
    return demand.andData(ownBytes);
  }
}
