/// Tests a Raft that somebody else has written, and names the rule that it breaks.
///
/// ```
/// Trial -> ElectionStage, ... -> Schedule, ClientMoves, ElectionMoves -> TestedCluster
///       -> network -> judge -> wire
/// ```
///
/// The network speaks Maelstrom's protocol. The packages `mit` and `grpc` adapt other programs to
/// it.
///
/// Read [Trial] first, then a stage. A stage only stops, delays and repeats messages that the nodes
/// have sent; it never writes or changes one. The package imports none of raftctl's own consensus.
@NullMarked
package io.raftctl.lab.testraft;

import org.jspecify.annotations.NullMarked;
