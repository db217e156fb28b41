/// The time of the simulated world, and the record of its events.
///
/// `Schedule` is the queue of planned events. `Trace` records events, so that two runs of a seed
/// can be compared and a failure shows the events before it. `RandomSources` has the random
/// generators.
///
/// Imports nothing of the project.
@NullMarked
package io.raftctl.lab.simulation.time;

import org.jspecify.annotations.NullMarked;
