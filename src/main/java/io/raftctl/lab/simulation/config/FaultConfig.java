package io.raftctl.lab.simulation.config;

import io.raftctl.lab.Named;

/// The faults that may occur in a world. Some checks depend on them. A majority of the members is
/// sure to hold the committed entries only if the members stay the same. A lease is reliable only
/// if no clock jumps.
public enum FaultConfig implements Named {
  /// Nodes crash and lose unsynced data.
  CRASHES,
  /// Several nodes crash one after another.
  STORMS,
  /// Links are cut.
  PARTITIONS,
  /// The leader is isolated for a moment, several times.
  FLAPS,
  /// Nodes are paused for a while.
  PAUSES,
  /// Machines are suspended: their nodes are paused, and their monotonic clocks stop.
  SUSPENSIONS,
  /// Clocks of nodes jump ahead.
  JUMPS,
  /// Transfers of leadership are requested.
  TRANSFERS,
  /// Members are added and removed.
  CHANGES,
  /// Further nodes join; some never catch up.
  JOINS,
  /// Members get other addresses.
  MOVES,
  /// Disks are full for a while.
  FULL_DISKS,
  /// Operations of disks fail.
  FAILING_DISKS,
  /// Disks hang, for a while or until their nodes are killed.
  HANGING_DISKS,
  /// A node loses its disk and comes back under its old id, with an empty one or an old copy. Other
  /// clusters get the addresses of nodes.
  LOST_DISKS,
  /// All nodes are restarted, one at a time.
  RESTARTS
}
