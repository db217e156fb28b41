/// Keys with revisions, as in etcd: transactions, leases, and a history for watches and for reads
/// at old revisions.
///
/// ```
/// Request -> RequestRules -> KeySpace.apply -> Update -> the next KeySpace, and a Result
///                                KeySpace.at, KeySpace.events: readers, without a lock
/// ```
///
/// Read [io.raftctl.store.request.Request] first, then [io.raftctl.store.keyspace.KeySpace] and
/// [io.raftctl.store.keyspace.KeyHistory]. `KeyTree` holds the keys. The package uses no clock and
/// no thread, and iterates in the order of keys.
///
/// ## Decisions
///
/// - **The store is an immutable B+ tree, and a snapshot a reference to it.** Snapshots are written
///   while commands continue. Wide nodes need few cache misses. Cost: each `put` copies one path of
///   the tree.
/// - **The keys of the next 32 puts are fetched into the CPU caches together.** A search waits for
///   the memory about ten times in a row. Cost: one more search for each put.
/// - **For MVCC, the store's history keeps the changes, and the whole tree after every 8,192nd.**
///   An old revision costs little more than its value, and compaction drops whole parts. Cost: a
///   read at an old revision undoes up to 8,192 changes.
/// - **The older part of a long history is sealed into blocks, which are written once**
///   ([io.raftctl.store.history]). A checkpoint refers to them, and a start does not read them.
///   Cost: another thread handles each event once more, and old reads wait for the disk.
/// - **The limit of the history and the alarm of the quota are entries of the log.** All nodes drop
///   the same revisions, whatever their options and their memory are. Cost: a leader with another
///   setting changes it for all.
/// - **A write that deletes very many keys is prepared over several turns, and then takes effect at
///   once.** Heartbeats continue, and the write has one revision. Cost: later writes wait for it.
@NullMarked
package io.raftctl.store.keyspace;

import org.jspecify.annotations.NullMarked;
