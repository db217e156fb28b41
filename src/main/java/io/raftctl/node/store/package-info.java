/// The work of a node for watches and leases of the store, without gRPC, clocks and threads.
/// Servers and the simulator run it.
///
/// ```
/// NodeStore -> ChangeNotifier -> KeyWatch      reads events from the history
/// NodeStore -> LeaseExpiry    -> LeaseTimes    ends leases while the node leads
///              LeaseRenewal   -> LeaseTimes    renews them for clients
///              LeaseTimes     -> RecordedTimes counts their times on every node
/// ```
///
/// Read [io.raftctl.node.store.KeyWatch] first for watches, and [io.raftctl.node.store.LeaseTimes]
/// for leases.
@NullMarked
package io.raftctl.node.store;

import org.jspecify.annotations.NullMarked;
