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
  CRASH_STORM,
  /// Clocks of nodes jump ahead.
  CLOCK_JUMP,
  /// Members are added and removed, change roles, and move to new addresses.
  MEMBERSHIP_CHURN,
  /// A node loses its disk and comes back with an empty one.
  LOST_DISK,
  /// Data on a node's disk are damaged in a power loss.
  BIT_ROT;
}
