/// The actions of a run as a list, which can be repeated and shrunk.
///
/// An [io.raftctl.lab.simulation.script.Action] is one fault or request. A
/// [io.raftctl.lab.simulation.script.Script] contains all actions with their times and their world.
/// The same script gives the same run, and each run of a seed records its script.
/// [io.raftctl.lab.simulation.script.Shrinker] removes parts of a failed run until nothing more can
/// be removed.
///
/// The text form of a script is a scenario (docs/test/scenarios.md).
/// [io.raftctl.lab.simulation.script.ActionReader] has the syntax of its own verbs, and each action
/// says what it does. These details are in neither:
/// - `client C.N put K` writes the value `C.N`, and `incr` counts a key of the client. The kinds of
///   `store` are `put`, `delete`, `txn`, `compact`, `read`, `watch`, `lease`, `lock` and `jobs`.
/// - `disk NODE full BYTES` counts the bytes from now, or from the next snapshot that is written or
///   received. `crash N` and `fail N` count operations of the disk. A `hang` without a time lasts
///   until the node is killed.
/// - A node is low on `memory` from 66 percent on, and full from 90 on.
/// - `hand-over` and `change` do not wait for their result. After `settle`, the nodes must agree
///   within a minute, and all answers to clients must have been correct.
///
/// The package does not depend on running nodes.
@NullMarked
package io.raftctl.lab.simulation.script;

import org.jspecify.annotations.NullMarked;
