/// Translates the protocol of etcd 3.4, and keys over plain HTTP, to requests of the
/// [io.raftctl.service.store.StoreService]. `docs/use/etcd.md` lists the calls.
///
/// ```
/// KvMethods, LeaseMethods, WatchMethod --+-- StoreRequests --> StoreService --> StoreReplies
/// ElectionMethods -> Candidates ---------+                         |
/// KeyRoutes (/kv) -----------------------+                     EtcdLink --> the leader's KvMethods
/// ```
///
/// Read [KvMethods] first. The package `json` offers the same methods as JSON.
@NullMarked
package io.raftctl.server.etcd;

import org.jspecify.annotations.NullMarked;
