/// A node's snapshots: when they are taken, how peers get them, and how a node starts from them.
///
/// ```
///   NodeLoop --SnapshotWork, entries applied--> Snapshots ---> SnapshotStore
///      ^                                          |    \----> Transport (chunks)
///      +---- SnapshotsHeld, ChunkStored, SnapshotReceived
/// ```
///
/// Read [io.raftctl.node.snapshot.SnapshotSaver] and [io.raftctl.node.snapshot.Snapshots], then
/// [io.raftctl.node.snapshot.AppliedState], the content of a snapshot, and
/// [io.raftctl.node.snapshot.NodeStorage] for the start of a node.
/// [io.raftctl.node.space.SpacePolicy] explains how a node frees a disk that fills.
///
/// This package starts no thread: the caller passes the executors, so that the simulator runs the
/// same code.
///
/// ## Decisions
///
/// - **The newest two snapshots are kept, and the log from the older one on.** A corrupt snapshot
///   costs a replay only. Followers that are a little behind get entries. Cost: disk space.
/// - **Equal states give equal snapshot files.** A new leader can continue the transfer that the
///   old one began. The simulator compares the states of all nodes.
@NullMarked
package io.raftctl.node.snapshot;

import org.jspecify.annotations.NullMarked;
