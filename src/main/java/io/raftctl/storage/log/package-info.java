/// The log on disk: records in segments. It survives crashes, and damage is detected and reported.
///
/// ```
///               SegmentedLog
///            /    |         \
///     Recovery  LogIndex   SegmentWriter, EntryRepair; EntryReader -> RecordReader: records
///     at start  positions         |                                      SectorWindow: bytes
///                           SegmentChain -> Segment: files of a fixed size
/// ```
///
/// Read in this order:
/// 1. `RecordFormat`: the format of the log, the states that a crash can leave, and how these
///    differ from damage. Its comment is the specification; the rest of the package implements it.
/// 2. [io.raftctl.storage.log.SegmentedLog]: a write, a sync, a read.
/// 3. `Recovery`, `StartRepair`: a start after a crash or damage.
/// 4. `HeaderCopyWriter`, `EntryRepair`, `RepairNotes`: the copy of each header, and the repair of
///    damaged entries.
/// 5. `SegmentWriter`, `EntryReader`, `RecordReader`, `SectorWindow`, `SegmentChain`,
///    `SpareSegments`, `LogStart`, `Segment`, `LogIndex`: the parts that the classes above use.
/// 6. [io.raftctl.storage.log.Inspection]: reads a log without changing it.
///
/// Imports raft, and the interfaces and small formats of the package `storage`. Never reads a
/// clock, starts a thread, or iterates in hash order.
///
/// ## Decisions
///
/// - **Appends and their fsync run on a separate thread (`DeferredLog`).** A slow disk delays votes
///   and acknowledgements, but not heartbeats or probes. Turns that end during an fsync share the
///   next one (group commit). Cost: a switch between two threads for each fsync.
/// - **A leader syncs while its followers do, and counts itself only after its own fsync (thesis
///   §10.2.1).** A command takes one round trip and one fsync, not two fsyncs.
/// - **Log segments are filled with zeros before use.** An fsync does not have to write file
///   metadata, which halves its time. A write that a crash cut short can be told from corrupt data.
///   Cost: each segment is written twice.
/// - **While entries and their batches are large, Linux allocates these zeros with `fallocate`.**
///   Writing them would take a third of all writes. Cost: slower fsyncs in the next two segments.
/// - **The header of each record is stored twice.** A node knows which entry it has lost, and gets
///   it from another node. Cost: 51 bytes an entry.
/// - **The next segment is prepared ahead of time.** A node notices a full disk before a write
///   fails. Cost: 16 MiB. If a node writes 16 MiB in less time than about seven fsyncs take, its
///   heartbeats wait for the next segment.
/// - **A failed fsync of the log ends the node.** It is unknown which data have reached the disk.
@NullMarked
package io.raftctl.storage.log;

import org.jspecify.annotations.NullMarked;
