/// Measures how much the seeds have tested, so that a run without findings means something.
///
/// There are three numbers. A **pair** is an input of some kind to a node in some role, together
/// with a result of the core's step. A turn with several kinds of inputs does not count, because
/// its result cannot be attributed to one of them. **Marks** are events that some seeds must reach
/// ([io.raftctl.lab.simulation.coverage.Mark]); the missing ones are listed. **States** are the
/// different states of a whole cluster ([io.raftctl.lab.simulation.coverage.ClusterStates]).
///
/// `TurnCoverage` measures the turns of a node from outside: their inputs, the messages that the
/// node sends, and the state of core and disk afterwards. The production code contains no marks.
/// They would need static state, which the seeds of one process would share, or a parameter in
/// every class.
///
/// The package imports the core, but not the simulated world.
@NullMarked
package io.raftctl.lab.simulation.coverage;

import org.jspecify.annotations.NullMarked;
