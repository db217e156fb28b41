/// Faults for real nodes. A `Nemesis` injects a `Fault`, heals it, and counts its effects.
///
/// ```
/// ProcessNemesis             nodes of a local cluster: kill, pause, restart, replace
///   ├─> DiskNemesis          failed syncs, flipped bits
///   └─> RequestNemesis       also remote nodes: blocked links, by RepeatedLinks
///         └─> MachineNemesis slow and full disks, wrong clocks
/// ```
///
/// `TargetNodes` draws the nodes and the duration. `Repeater` repeats requests to busy nodes. When
/// this process shuts down, a `Gate` stops the injection of faults before all faults are healed.
@NullMarked
package io.raftctl.lab.torture.nemesis;

import org.jspecify.annotations.NullMarked;
