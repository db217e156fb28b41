package io.raftctl.lab.testraft.network;

/// An ability of a tested program beyond elections. Stages and situations ask for these, and do not
/// know the kind of the program.
public enum Feature {
  /// Clients can send it writes.
  WRITES,
  /// It also takes reads and `cas`, and its answers must be linearizable. Without this feature, a
  /// write counts as done when the leader's messages show its commit.
  ANSWERS,
  /// It keeps its state over a restart.
  RESTARTS,
  /// Its replies say whether it has saved anything since the request.
  SAVE_REPORTS,
  /// It takes a snapshot on request, and reports each one that it takes, installs or loads.
  SNAPSHOTS,

  /// It is a solution of MIT's lab, and takes the requests of [LabControl].
  LAB
}
