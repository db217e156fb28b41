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
@NullMarked
package io.raftctl.store.keyspace;

import org.jspecify.annotations.NullMarked;
