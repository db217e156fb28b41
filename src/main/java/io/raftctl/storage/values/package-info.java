/// The files that hold the large values of the store, so that these need no heap.
///
/// ```
/// ValueWriter -> values-00000001, values-00000002, ... -> ValueReader
///                        ValueFiles: which of them exist, and when one may be removed
/// ```
///
/// A value file contains only values, one after another. A [io.raftctl.storage.values.ValuePlace]
/// has the position, length and checksum of a value, and is stored in a checkpoint
/// ([io.raftctl.storage.snapshot.CheckpointFormat]). Read [io.raftctl.storage.values.ValueFiles]
/// first.
///
/// Imports only the package `storage`. Never reads a clock, starts a thread, or iterates in hash
/// order.
@NullMarked
package io.raftctl.storage.values;

import org.jspecify.annotations.NullMarked;
