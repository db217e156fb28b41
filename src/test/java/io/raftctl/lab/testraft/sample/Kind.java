package io.raftctl.lab.testraft.sample;

/// The kinds of programs that [SampleRaft] can imitate. Without one, it is written for Maelstrom.
public enum Kind {
  /// It reports its commands, snapshots and saves, as the adapter for MIT's lab does.
  LAB,
  /// Its answers are not judged, and each call gets at most one reply within its deadline.
  GRPC
}
