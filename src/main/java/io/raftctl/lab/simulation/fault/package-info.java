/// The faults that a user can choose for a run.
///
/// [io.raftctl.lab.simulation.fault.NamedFault] lists the faults. With
/// [io.raftctl.lab.simulation.fault.RunOptions] a user chooses some of them; otherwise the seed
/// draws them. [io.raftctl.lab.simulation.fault.ActiveFaults] decides which faults one world has. A
/// [io.raftctl.lab.simulation.fault.Cut] is one partition. A [Rule] is a rule of Raft that a run
/// can lack, and a [Harm] is the damage that follows.
///
/// The package does not depend on running nodes.
@NullMarked
package io.raftctl.lab.simulation.fault;

import org.jspecify.annotations.NullMarked;
