/// The store as its clients see it: keys, leases and watches, whichever node they ask.
///
/// ```
/// StoreService -> CommandService                 writes, on the leader
///              -> LeaderLink                     writes and leases, from other nodes
///              -> ReplicatedStore                reads, on any node
/// LeaseService       -> LeaseRenewal, LeaseExpiry -> LeaseTimes, RecordedTimes
/// WatchService      -> WatchStream -> KeyWatch <- ChangeNotifier
/// ```
///
/// Read [StoreService] first, [io.raftctl.service.store.watch.KeyWatch] for watches, and
/// [io.raftctl.service.store.lease.LeaseTimes] for leases. The keys themselves are in
/// [io.raftctl.store.keyspace].
@NullMarked
package io.raftctl.service.store;

import org.jspecify.annotations.NullMarked;
