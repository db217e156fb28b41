/// The conclusions from the states of a cluster's nodes: which node leads, and whether all agree.
///
/// ```
/// NodeReport, one for each node  ->  Observation  ->  leader(), converged()
/// ```
///
/// Five parts of raftctl collect such reports:
/// - `server`, for a node's status of the whole cluster
/// - `cli.operator`, for `raftctl wait`
/// - `cluster`, for the nodes of the prompt, of `bench` and of `torture`
/// - `simulation`, for the nodes of a script
/// - `page.explanation`, for `raftctl explain`
///
/// [io.raftctl.observation.Observation] has the rules that all five use. The script of the page
/// (`basics.js`) has a copy of the rule for the leader, and a test compares both.
///
/// Imports nothing of the project, reads no clock and starts no thread.
@NullMarked
package io.raftctl.observation;

import org.jspecify.annotations.NullMarked;
