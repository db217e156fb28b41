/// The store as its clients see it: keys, leases and watches, whichever node they ask.
///
/// ```
/// StoreService -> CommandService                 writes, on the leader
///              -> LeaderLink                     writes and leases, from other nodes
///              -> local.ReplicatedStore          reads, on any node
/// ```
///
/// Read [StoreService] first. The packages `watch` and `lease` have the watches and the times of
/// leases. The keys themselves are in [io.raftctl.store.keyspace].
@NullMarked
package io.raftctl.service.store;

import org.jspecify.annotations.NullMarked;
