package io.raftctl.raft.members;

/// The members that a snapshot up to `index` contains.
public record SnapshotMembers(long index, Configuration members) {}
