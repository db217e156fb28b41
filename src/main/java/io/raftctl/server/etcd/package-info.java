/// Serves the protocol of etcd 3.4, so that its clients work with raftctl. `docs/use/etcd.md` lists
/// the calls.
///
/// ```
/// KvService   -> StoreRequests -> the store -> StoreReplies
///     |
/// LeaderCalls -> this node if it leads, otherwise the same call to the leader
///     |
/// PutBatches  -> RelayService of the leader: many small puts in one call
///
/// node.store.KeyWatch -> WatchStream: sends the events of a watch
///
/// LockService, ElectionService -> Candidates -> LocalClient: calls of the other services
/// ```
///
/// Read [KvService] first, and [io.raftctl.node.store] for watches and leases. The store itself is
/// in [io.raftctl.store.keyspace], which knows no protobuf.
@NullMarked
package io.raftctl.server.etcd;

import org.jspecify.annotations.NullMarked;
