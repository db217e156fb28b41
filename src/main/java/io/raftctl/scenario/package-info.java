/// Scripts on a simulated cluster, and the scripts that come with raftctl.
///
/// ```
/// file, BuiltInScenarios -> repl.ScriptRunner -> SimulatedRunner
///                                                      |
///                                                      v
///                          ClientVerbs, NodeVerbs, ActionVerbs -> simulation.ScriptedWorld
/// ```
///
/// The prompt for real processes has the same language ([io.raftctl.repl]).
/// [io.raftctl.scenario.SimulatedRunner] runs one line on simulated nodes, whose time passes only
/// while a line waits. Only simulated clusters have `rot`, `wait log`, `cut` between groups,
/// `pause` with a time, the commands of `ActionVerbs`, and the settings, which precede all other
/// lines (`ScenarioSetup`). On processes, the setting `nodes` only checks the number of nodes.
/// Simulated clusters lack some commands of the prompt, such as `block` and `unblock`.
/// [io.raftctl.scenario.BuiltInScenarios] are the scripts that come with raftctl.
@NullMarked
package io.raftctl.scenario;

import org.jspecify.annotations.NullMarked;
