/// A client of the store, with revisions, leases and locks.
///
/// ```
/// StoreClient, Leases -> writes:  POST /v1/submit
///                     -> reads:   POST /v3/… (etcd's JSON gateway)
///                     -> changes: WatchFeed, with logic/WatchCursor
///
/// StoreClient -> LongRead: reads any number of keys in parts
/// Candidate -> RenewedLease, logic/LockClaim: keeps its key, and notices that the key is gone
/// WorkQueue -> KeyWait, logic/JobSearch, logic/JobClaim: takes a job, or holds it as a Candidate
/// ```
///
/// Read [io.raftctl.client.store.StoreClient] first.
///
/// Writes are commands of the log in the store's own format. They have a session and a request id
/// like all writes of raftctl, so the cluster applies them once however often they are sent, and
/// `raftctl outcome` settles an unknown outcome. Etcd's own calls have no such id.
///
/// Reads, renewals of leases, and revocations of unused leases may safely be repeated, so they use
/// etcd's JSON gateway. Each HTTP request has a connection of its own. This package loads no class
/// of gRPC, whose start takes longer than the rest of a short command.
@NullMarked
package io.raftctl.client.store;

import org.jspecify.annotations.NullMarked;
