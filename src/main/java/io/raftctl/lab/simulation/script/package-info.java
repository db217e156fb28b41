/// The actions of a run as a list, which can be repeated and shrunk.
///
/// An [io.raftctl.lab.simulation.script.Action] is one fault or request. A
/// [io.raftctl.lab.simulation.script.Script] contains all actions with their times and their world.
/// The same script gives the same run, and each run of a seed records its script.
/// [io.raftctl.lab.simulation.script.Shrinker] removes parts of a failed run until nothing more can
/// be removed.
///
/// The text form of a script is a scenario (docs/test/scenarios.md).
///
/// The package does not depend on running nodes.
@NullMarked
package io.raftctl.lab.simulation.script;

import org.jspecify.annotations.NullMarked;
