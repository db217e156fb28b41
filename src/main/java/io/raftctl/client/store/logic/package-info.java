/// The decisions of a client of the store.
///
/// ```
/// WatchCursor: where a watch resumes, and whether it has lost an event
/// JobSearch, JobClaim: which job of a queue is next, and which worker gets it
/// LockClaim: when a candidate has won, and when it counts its lock as lost
///     -> LeaseTimer: when to renew a lease, and until when it is certain
/// ```
///
/// As in [io.raftctl.client.logic], the classes have no thread, clock or socket.
@NullMarked
package io.raftctl.client.store.logic;

import org.jspecify.annotations.NullMarked;
