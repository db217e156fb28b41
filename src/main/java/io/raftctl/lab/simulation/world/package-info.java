/// A simulated world: its nodes, its network, and the bug that a run may inject.
///
/// Read [World] first, then [SimulatedNetwork]. [InjectedBug] is the only way to change the code of
/// the nodes. Its [MissingRule] takes one rule of Raft away, and [HarmFinder] then finds the first
/// harm that a user would notice.
@NullMarked
package io.raftctl.lab.simulation.world;

import org.jspecify.annotations.NullMarked;
