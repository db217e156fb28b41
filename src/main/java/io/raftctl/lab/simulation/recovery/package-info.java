/// Checks that a store recovers by itself from a full disk and from corrupt values.
///
/// In some worlds, a cluster that has survived its random faults gets these faults too. The
/// invariant is that it takes writes again within a bound, without a restart and on disks that do
/// not grow, if its live data fit and have an intact copy.
///
/// Read [io.raftctl.lab.simulation.recovery.FullDisks] and
/// [io.raftctl.lab.simulation.recovery.LostValues]. They,
/// [io.raftctl.lab.simulation.recovery.ExpiringCounter] and
/// [io.raftctl.lab.simulation.recovery.CompetingWorkers] use
/// [io.raftctl.lab.simulation.recovery.CheckedStore].
@NullMarked
package io.raftctl.lab.simulation.recovery;

import org.jspecify.annotations.NullMarked;
