/// The decisions of a client: which node to ask next, whether and when to repeat a request, and how
/// it has ended.
///
/// ```
/// Retries: one call to the leader -> LeaderSearch: the node that gets it
/// Failover: a stream that any node can continue
/// ```
///
/// Read [io.raftctl.client.logic.Retries] first. The classes have no thread, clock or socket: they
/// take an input with its time, and return the next step. The client and the simulator both drive
/// them. Times are nanoseconds of any monotonic clock.
@NullMarked
package io.raftctl.client.logic;

import org.jspecify.annotations.NullMarked;
