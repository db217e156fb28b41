package io.raftctl.lab.simulation.config;

import io.raftctl.lab.simulation.disk.SimulatedDisk;
import io.raftctl.raft.NodeId;
import java.util.random.RandomGenerator.SplittableGenerator;

/// The properties of disks, and the damage to them in a power loss.
///
/// @param syncMicrosMax the longest duration of a sync
/// @param copyOnWrite whether some disks copy on write, so that a full one may refuse to overwrite
///   a file
/// @param rot which entries are damaged
/// @param misdirects whether writes to the log may go to the wrong place; only if entries are
///   damaged
/// @param damagesVotes whether copies of a node's term and vote are damaged
/// @param damagesSnapshots whether a node's snapshots are damaged: the newest one if the node has
///   another, or all of them if another node has their content
public record DiskConfig(
    long syncMicrosMax,
    boolean copyOnWrite,
    RotConfig rot,
    boolean misdirects,
    boolean damagesVotes,
    boolean damagesSnapshots) {
  /// Fast and without faults.
  public static final DiskConfig CALM =
      new DiskConfig(1_000, false, RotConfig.NONE, false, false, false);

  public DiskConfig {
    misdirects = misdirects && rot != RotConfig.NONE;
  }

  DiskConfig withoutCopyOnWrite() {
    return new DiskConfig(syncMicrosMax, false, rot, misdirects, damagesVotes, damagesSnapshots);
  }

  /// Creates an empty disk.
  public SimulatedDisk empty(NodeId id, SplittableGenerator random) {
    SimulatedDisk empty = new SimulatedDisk("disk-" + id, random.split());
    if (copyOnWrite && random.nextInt(4) == 0) {
      empty.copyOnWrite();
    }
    if (misdirects) {
      empty.rememberWrites();
    }
    return empty;
  }
}
