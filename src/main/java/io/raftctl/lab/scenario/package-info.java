/// The simulated cluster for scripts, and the scripts that come with raftctl.
///
/// ```
/// script.Interpreter -> ScenarioCluster -> simulation.ScriptedWorld
///                       ScenarioSetup, ClientVerbs, StudentVerbs, FaultVerbs
/// ```
///
/// Read `ScenarioCluster` first. It runs the verbs of [io.raftctl.lab.script] on simulated nodes,
/// whose time passes only while a line waits. It adds the settings of `ScenarioSetup`, which
/// precede all other lines, the requests of `ClientVerbs`, the single steps of `StudentVerbs`, and
/// the faults of `FaultVerbs`. `BuiltInScenarios` are the scripts that come with raftctl.
@NullMarked
package io.raftctl.lab.scenario;

import org.jspecify.annotations.NullMarked;
