package io.raftctl.lab.simulation.config;

import io.raftctl.lab.Named;

/// The entries that are damaged on a node's disk in a power loss.
public enum RotConfig implements Named {
  NONE,

  /// Entries whose copy on another node is spared: the cluster must repair them, unless that copy
  /// is lost with its disk or its member.
  SPARED,

  /// Any entries: if no node has an intact copy, the cluster may stop answering, but must not give
  /// wrong answers. Nor does the loss of a disk or of a term wait until other nodes have recovered.
  ANY
}
