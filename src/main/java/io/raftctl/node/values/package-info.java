/// The large values of a node's store, which are kept in files while the keys stay in the heap.
///
/// ```
/// a put is applied -> DiskValue, in the heap -> ValueStore appends it to a value file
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
@NullMarked
package io.raftctl.node.values;

import org.jspecify.annotations.NullMarked;
