/// A state machine that runs as a separate program, in any language.
///
/// ```
///   ExecMachine  --ask-->  a dialect (lines, jsonl)  -->  Program (one run of the process)
///        |                                                   |
///     Replies (compared between nodes)                   ProgramErrorLog (its standard error)
/// ```
///
/// Read [io.raftctl.statemachine.exec.ExecMachine] first. It blocks while the program works, so a
/// separate thread calls it, never a node's loop. If the program ends, `ExecMachine` throws
/// [io.raftctl.statemachine.MachineLostException], and the caller applies the log again.
/// `ExecMachine` restarts the program, with growing pauses.
///
/// This is the only state machine with processes, threads and a clock. They influence a reply only
/// if `Program` cannot detect where the reply ends.
///
/// ## Decisions
///
/// - **An external program gets its commands from another thread.** Heartbeats continue while the
///   program hangs. Cost: followers apply commands about a tenth of a second later.
@NullMarked
package io.raftctl.statemachine.exec;

import org.jspecify.annotations.NullMarked;
