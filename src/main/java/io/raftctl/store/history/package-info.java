/// The blocks of a long history: runs of old events in files, which are written once.
///
/// ```
/// events -> BlockEncoder -> parts in a BlockStorage, and a HistoryBlock that describes them
///
/// HistoryBlock: EventPages   in the order of the revisions: watches, snapshots, backups
///               BlockIndex   in the order of the keys: old reads (SealedRange), narrow watches
///               BlockValues  the parts, and the large values to which pages refer
/// ```
///
/// Read [io.raftctl.store.history.HistoryBlock] first. The package uses no clock and no thread. A
/// read waits for the disk, and throws an [io.raftctl.statemachine.UnreadableValueException] if a
/// checksum does not match.
///
/// ## Decisions
///
/// - **A block has the new and the previous pair of each event.** So it needs no other block, a
///   compaction only drops blocks, and a watch reads one page after another. Cost: a small value is
///   on the disk twice.
/// - **The new pairs have the format of a snapshot.** A checkpoint refers to them as it does to a
///   large value, and peers get the same bytes from a node that has sealed them as from one that
///   has not.
/// - **The heap and the checkpoints list the pages, and have no event.** That takes about 6 bytes
///   of the heap for each event, and needs no cache. Cost: a read at an old revision reads a page
///   of the index in each later block that may have its keys.
/// - **Large values stay in their own files.** They are written once, and a cleaning can move them.
///   Cost: each checkpoint has a few references for each of them.
/// - **A corrupt block is replaced, not repaired in place.** Nodes seal at their own pace, so a
///   peer has the same events, but not the same pages.
@NullMarked
package io.raftctl.store.history;

import org.jspecify.annotations.NullMarked;
