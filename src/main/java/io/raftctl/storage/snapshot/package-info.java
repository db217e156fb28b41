/// Snapshots: the state after all entries up to an index, so that these entries can be deleted.
///
/// ```
///   SnapshotStore: the snapshots of a data directory, saved, received, loaded, removed
///        |                |
///   SnapshotWriter   SnapshotReader   any stream of bytes: a file, a connection
///              |       |
///           SnapshotFormat: the specification
/// ```
///
/// A node with large values writes checkpoints instead, which refer to value files: see
/// `CheckpointFormat`.
///
/// Read `SnapshotFormat` first, then [io.raftctl.storage.snapshot.SnapshotStore], which describes
/// the files in the directory and the states that a crash can leave. `Restore` creates the
/// directory of a new cluster's node.
///
/// Imports raft and the package `storage`. Never reads a clock, starts a thread, or iterates in
/// hash order. The content that a state machine writes into a snapshot is opaque here.
@NullMarked
package io.raftctl.storage.snapshot;

import org.jspecify.annotations.NullMarked;
