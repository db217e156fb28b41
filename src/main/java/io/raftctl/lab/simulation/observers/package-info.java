/// The observers of a run, which record its coverage, its trace, its history and its events.
///
/// [io.raftctl.lab.simulation.observers.RunObservers] has all of them; they do not affect the run.
/// Of the simulation, the package imports only `coverage`.
@NullMarked
package io.raftctl.lab.simulation.observers;

import org.jspecify.annotations.NullMarked;
