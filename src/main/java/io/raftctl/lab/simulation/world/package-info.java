/// A simulated world: its machines with the production node on each, its network, and the bug that
/// a run may inject.
///
/// ```
/// World -> SimulatedNetwork
///       -> SimulatedNode -> NodeRun -> NodeLoop, SegmentedLog        production code
///                |             \-> SimulatedServices -> ObservedNode  the service layer
///          MachineClock, DiskTrouble, DiskRot
/// ```
///
/// Read [World] first, then [SimulatedNode], whose disk outlasts crashes. A [NodeRun] lasts from
/// one start to the next crash. [NodePicture] shows a node to a student.
///
/// [InjectedBug] is the only way to change the code of the nodes. Its [MissingRule] takes one rule
/// of Raft away, and [HarmFinder] then finds the first harm that a user would notice.
@NullMarked
package io.raftctl.lab.simulation.world;

import org.jspecify.annotations.NullMarked;
