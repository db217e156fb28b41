/// Translates the protocol of etcd to requests of the [io.raftctl.service.store.StoreService].
/// `docs/use/etcd.md` lists the calls.
///
/// ```
/// KvMethods, LeaseMethods, WatchMethod --+-- StoreRequests --> StoreService --> StoreReplies
/// ElectionMethods -> Candidates ---------+                         |
///                                                              EtcdLink --> the leader's KvMethods
/// ```
///
/// Read [KvMethods] first. The package `json` offers the same methods as JSON, `members` has the
/// methods for members, and `file` reads and writes the snapshots of etcd.
@NullMarked
package io.raftctl.server.etcd;

import org.jspecify.annotations.NullMarked;
