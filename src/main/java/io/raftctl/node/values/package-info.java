/// The large values of a node's store, which are kept in files while the keys stay in the heap.
///
/// ```
/// a put is applied -> SingleValue, in the heap -> ValueStore appends it to a value file
/// the history is sealed -> BlockFiles appends the parts of a block, as values of their own
/// a snapshot is due -> ValueCleaner empties sparse files -> a checkpoint refers to the values
/// a snapshot is read -> ValueLoader: references, or values that it writes to files
/// a read fails -> CorruptValues -> the service layer finds a copy, in a log or at a peer
/// ```
///
/// Read [io.raftctl.node.values.ValueStore] first. [io.raftctl.storage.values.ValueFiles] explains
/// what a crash may destroy, and when a file is removed.
///
/// The package starts no thread and reads no clock: the caller passes the executors, so that the
/// simulator runs the same code.
///
/// ## Decisions
///
/// - **raftctl has its own value files, instead of RocksDB or LMDB.** They run on the simulated
///   disk, and a put never reads from them. Cost: all keys must fit into the heap.
/// - **Another thread writes a value after it is applied, and only a checkpoint syncs it.** The
///   Raft log keeps it durable until then. Pointing into the log would tie its truncation and
///   repair to the store. Cost: each value is written twice.
/// - **A checkpoint is a snapshot with references in place of the values.** A start reads only the
///   keys. Peers and backups get the snapshot that it stands for, which needs no other file. Cost:
///   a sender reads each value separately.
/// - **A snapshot is loaded and synced while it arrives.** The load reads from the page cache, and
///   ends soon after the transfer. Cost: two more threads.
/// - **A received snapshot becomes a value file.** Its values are written once. Only those that lie
///   in two chunks are copied. Cost: on a full disk, the file has to be emptied from its end;
///   snapshots above 2 GiB are copied.
/// - **A command that compares or returns a large value runs on another thread.** The loop never
///   waits for a read. A failed read gives no result, so it cannot make nodes differ. Cost: later
///   commands wait for it.
/// - **The core hands out no entries while the applier waits.** A slow disk cannot fill the heap.
/// - **Files are cleaned when a snapshot is taken.** That walk over the state finds the live
///   values, so no reference is counted in a turn. Cost: a node takes a snapshot to free space.
/// - **Values are read with positional reads, not mapped.** A page fault would block unseen, and
///   delay all threads at a safepoint. Cost: a system call for each value.
/// - **A long range over gRPC reads its values directly into the buffers of the reply, up to 1 MiB
///   ahead.** They cause no garbage collections, and the client receives while the node reads.
///   Cost: after a corrupt value, the stream is reset without a message.
/// - **A corrupt value is fetched from the node's own log, or from any peer that has its bytes.**
///   The repair needs no leader, and no peer at a certain revision.
@NullMarked
package io.raftctl.node.values;

import org.jspecify.annotations.NullMarked;
