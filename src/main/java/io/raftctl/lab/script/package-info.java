/// The language of the prompt, of scripts and of scenarios, and its interpreter.
///
/// ```
/// repl.Prompt --+                                                     +-> ProcessCluster
///               +-> ScriptRunner -> Interpreter -> Verb -> Cluster ---+
/// file, pipe ---+   expect, repeat  at, help       kill, heal, …      +-> scenario.ScenarioCluster
/// ```
///
/// Read `Interpreter` first, which runs one line. `ClusterVerbs` has the verbs that work on every
/// `Cluster`, and each kind of cluster adds verbs of its own. `ScriptRunner` stops a script at the
/// first failure, or if the `Transcript` of a line does not match an `Expectation`.
///
/// `ShellFaults` runs verbs for commands such as `raftctl kill`. `ScriptCheck` finds the mistakes
/// of a script without running it.
///
/// This package never imports the command line, picocli, JLine, gRPC or Netty.
@NullMarked
package io.raftctl.lab.script;

import org.jspecify.annotations.NullMarked;
