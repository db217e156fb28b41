/// Free space on the disk ([io.raftctl.node.space.DiskSpaceGuard]) and in memory
/// ([io.raftctl.node.space.MemoryGuard]), checked before each turn.
/// [io.raftctl.node.space.FreeSpace] keeps a reserve on the disk, and
/// [io.raftctl.node.space.SpacePolicy] decides when a snapshot has to free space.
///
/// `raft.DiskSpace` describes how a node with a full disk behaves. The two guards start no thread
/// and read no clock: they count time in the loop's ticks, so that the simulator runs the same
/// code. `HeapSizing` has a thread of its own, and does not run there.
@NullMarked
package io.raftctl.node.space;

import org.jspecify.annotations.NullMarked;
