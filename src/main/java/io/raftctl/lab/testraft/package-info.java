/// Tests a Raft that somebody else has written for Maelstrom, and names the rule that it breaks.
///
/// ```
/// Trial -> ElectionStage, ... -> Schedule, ClientMoves, ElectionMoves -> TestedCluster
///       -> network -> judge -> wire
/// ```
///
/// Read [Trial] first, then a stage. A stage only stops, delays and repeats messages that the nodes
/// have sent; it never writes or changes one. The package imports none of raftctl's own consensus.
@NullMarked
package io.raftctl.lab.testraft;

import org.jspecify.annotations.NullMarked;
