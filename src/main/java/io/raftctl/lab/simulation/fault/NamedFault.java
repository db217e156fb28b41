package io.raftctl.lab.simulation.fault;

import io.raftctl.lab.Named;

/// The faults that the user can choose.
public enum NamedFault implements Named {
  /// Links are cut, in one of the shapes of [Cut.Shape].
  PARTITION,
  /// The leader is isolated for a moment, several times.
  FLAPPING_LEADER,
  /// Disks are slow and hang.
  SLOW_DISK,
  /// Disks are full for a while, some of them when a snapshot is written or received.
  FULL_DISK,
  /// Nodes crash, many of them one after another.
  KILL,
  /// Clocks of nodes jump ahead.
  CLOCK,
  /// Members are added and removed, change roles, and move to new addresses.
  MEMBERSHIP,
  /// A node loses its disk and comes back with an empty one.
  LOST_DISK,
  /// Data on a node's disk are corrupted in a power loss.
  BIT_ROT,
  /// Nodes are frozen for a while.
  PAUSE,
  /// A rolling restart of all nodes.
  RESTART
}
