/// Faults of a node's own machine, on request: a disk that is slow, full or broken, and a wrong
/// clock.
///
/// Operators set the faults in [io.raftctl.service.fault.MachineFaults] through the port of
/// `--http`. [io.raftctl.service.fault.FaultyDisk] lies between the storage and the real directory,
/// and `ShiftedClock` between the loop and the system's clock. `FaultyDisk` and `ShiftedClock`
/// exist only in nodes that were started with `--faults`. Cut links are in `transport.LinkFaults`.
@NullMarked
package io.raftctl.service.fault;

import org.jspecify.annotations.NullMarked;
