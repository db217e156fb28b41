/// Processes of this machine: their command lines, their states, and signals.
///
/// A [ProcessIdentity] has the pid and the start time of a process, so that a [Signal] does not
/// reach a later process with the same pid. [NodeProgram] is the command line of a node.
@NullMarked
package io.raftctl.lab.cluster.process;

import org.jspecify.annotations.NullMarked;
