/// A simulated machine, and the production node on it.
///
/// ```
/// SimulatedNode -> NodeRun -> NodeLoop, SegmentedLog       production code
///       |             \-> SimulatedServices -> ObservedNode the service layer
/// MachineClock, DiskTrouble, DiskRot
/// ```
///
/// Read [SimulatedNode] first: its disk outlasts crashes. A [NodeRun] lasts from one start to the
/// next crash. [NodePicture] shows a node to a student.
@NullMarked
package io.raftctl.lab.simulation.node;

import org.jspecify.annotations.NullMarked;
