/// The time of leases. The store has no clock, so the leader counts the time, and revokes a lease
/// when its time is over.
///
/// ```
/// LeaseService, LeaseExpiry -> LeaseTimes -> RecordedTimes
/// ```
///
/// Read [LeaseTimes] first.
@NullMarked
package io.raftctl.service.store.lease;

import org.jspecify.annotations.NullMarked;
