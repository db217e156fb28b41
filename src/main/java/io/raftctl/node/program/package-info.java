/// Watches a program that is the state machine, so that its failure costs only the call that
/// failed.
///
/// | call | time limit | after a failure |
/// |---|---|---|
/// | a start | a minute more than `--exec-timeout` | another start, with twice the limit |
/// | a new command | `--exec-timeout` | all nodes skip it ([io.raftctl.node.reply]) |
/// | a command that cannot be skipped | twice `--exec-timeout` | a replay, with twice the limit |
/// | a query | `--exec-timeout` | the read is refused |
/// | a snapshot | `--exec-timeout` | the snapshot fails, and is tried again later |
///
/// [io.raftctl.node.program.ProgramCalls] has the limits, and [io.raftctl.node.AsyncApplier] the
/// consequences. [io.raftctl.node.program.StateDigests] lets the nodes compare their states.
@NullMarked
package io.raftctl.node.program;

import org.jspecify.annotations.NullMarked;
