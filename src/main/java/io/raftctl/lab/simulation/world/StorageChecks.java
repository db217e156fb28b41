package io.raftctl.lab.simulation.world;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.lab.simulation.invariants.Violation;
import io.raftctl.node.NodeLoop;
import io.raftctl.node.values.ValueStore;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.Snapshot;
import io.raftctl.statemachine.LargeValue;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.storage.snapshot.SnapshotNames;
import io.raftctl.storage.snapshot.SnapshotReader;
import io.raftctl.storage.snapshot.SnapshotStore;
import io.raftctl.storage.values.CorruptValueException;
import io.raftctl.store.history.HistoryBlock;
import io.raftctl.store.keyspace.KeySpace;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Follows the snapshots, repairs and value files of one [NodeRun], for the invariants and the
/// coverage.
final class StorageChecks {
  private final SimulatedNode node;
  private final NodeId id;
  private final World world;

  /// The snapshots that were compared with those of the other nodes.
  private List<Snapshot> held = List.of();

  /// Whether the disk was full at the node's last turn.
  private boolean wasDiskFull;

  /// The number of entries that were repaired since the last start.
  private long repairsSeen;

  /// The same for values, and the size of the value files at the last turn.
  private long valueRepairsSeen;

  private long valueBytes;

  /// Null before the first turn.
  private @Nullable List<HistoryBlock> blocks;

  StorageChecks(SimulatedNode node) {
    this.node = node;
    this.id = node.id();
    this.world = node.world();
  }

  /// The node has installed a peer's snapshot.
  void installed() {
    world.coverage().reach(Mark.SNAPSHOT_INSTALLED);
    if (wasDiskFull) {
      world.coverage().reach(Mark.SNAPSHOT_INSTALLED_ON_FULL_DISK);
    }
  }

  void turned(NodeLoop loop, List<Snapshot> snapshots, KeySpace keys) {
    ValueStore values = loop.snapshots().values();
    // Only the removal of a file and a new checkpoint can break a reference.
    if (values.isUsed()
        && !node.mayHaveCorruptValues()
        && (values.files().bytes() < valueBytes || !snapshots.equals(held))) {
      requireReadable(keys);
      requireDurableCheckpoints();
    }
    countBlocks(keys.blocks());
    if (!snapshots.equals(held)) {
      held = snapshots;
      held.forEach(snapshot -> world.safety().holds(id, identified(snapshot)));
    }
    followRepairs(loop.raft());
    countWork(values);
    if (wasDiskFull != loop.isDiskFull()) {
      world.note(id, id + (wasDiskFull ? " has disk space again" : " is short of disk space"));
      world.coverage().reach(Mark.DISK_FULL_AND_HEALED, wasDiskFull ? 1 : 0);
      wasDiskFull = loop.isDiskFull();
    }
  }

  /// Writing a state finds its values in another way than a cleaning does.
  private void requireReadable(KeySpace keys) {
    try {
      keys.write(OutputStream.nullOutputStream());
      keys.forEachLargeValue(LargeValue::read);
    } catch (IOException | UnreadableValueException e) {
      throw new Violation("durability: node " + id + " has removed a value of its state", e);
    }
  }

  /// Reads the checkpoints that a power cut would leave now.
  private void requireDurableCheckpoints() {
    SimulatedDisk afterCut = node.storage().copy(new SplittableRandom(world.nowMicros()));
    afterCut.crash();
    for (String name : afterCut.contents().stream().filter(SnapshotNames::isName).toList()) {
      try {
        var _ =
            SnapshotStore.inspect(afterCut, SimulatedNode.CLUSTER, name, SnapshotReader::verify);
      } catch (IOException e) {
        Violation.unless(
            !(e.getCause() instanceof CorruptValueException),
            "durability: after a power cut of node %s: %s",
            id,
            e);
      }
    }
  }

  private void countBlocks(List<HistoryBlock> now) {
    if (blocks != null && !now.equals(blocks)) {
      world
          .coverage()
          .reach(Mark.BLOCK_SEALED, now.isEmpty() || blocks.contains(now.getLast()) ? 0 : 1);
      world
          .coverage()
          .reach(Mark.BLOCK_DROPPED, blocks.isEmpty() || now.contains(blocks.getFirst()) ? 0 : 1);
    }
    blocks = now;
  }

  private void followRepairs(Raft raft) {
    if (raft.damage().front() && !world.safety().disk(id).lacksSnapshot()) {
      world.note(id, id + " has abandoned its state");
      world.coverage().reach(Mark.STATE_ABANDONED);
      world.safety().disk(id).lostSnapshotUpTo(raft.idAt(raft.firstIndex() - 1));
    }
    if (world.safety().disk(id).lacksSnapshot() && !raft.damage().front()) {
      world.note(id, id + " has replaced its lost snapshot");
      world.safety().disk(id).regainsSnapshot();
      world.coverage().reach(Mark.SNAPSHOT_REPLACED);
    }
    world.coverage().reach(Mark.ENTRY_REPAIRED, raft.repaired() - repairsSeen);
    repairsSeen = raft.repaired();
  }

  private void countWork(ValueStore values) {
    if (values.isUsed()) {
      world.coverage().reach(Mark.VALUE_REPAIRED, values.corrupt().repaired() - valueRepairsSeen);
      valueRepairsSeen = values.corrupt().repaired();
      long before = valueBytes;
      valueBytes = values.files().bytes();
      world.coverage().reach(Mark.VALUE_FILE_REMOVED, valueBytes < before ? 1 : 0);
      Violation.unless(
          node.mayHaveCorruptValues() || values.corrupt().count() == 0,
          "durability: node %s has lost a value, although its disk is intact",
          id);
    }
  }

  /// A snapshot of this node with its length and checksum, so that it can be compared with those of
  /// other nodes. It stays unidentified if it is corrupt or gone.
  private Snapshot identified(Snapshot snapshot) {
    SimulatedDisk disk = node.storage();
    try {
      for (String name : snapshot.isIdentified() ? List.<String>of() : SnapshotNames.names(disk)) {
        if (SnapshotNames.index(name) == snapshot.last().index()) {
          world.coverage().reach(Mark.CHECKPOINT_WRITTEN);
          return SnapshotStore.inspect(disk, SimulatedNode.CLUSTER, name, SnapshotReader::verify)
              .value();
        }
      }
    } catch (IOException e) {
      Violation.unless(node.mayHaveCorruptValues(), "snapshot: node %s cannot read it: %s", id, e);
    }
    return snapshot;
  }
}
