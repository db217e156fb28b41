/// The command `test-raft`: its options, its report, and the starter files.
///
/// [TestRaftCommand] runs a [io.raftctl.lab.testraft.Trial], and [TrialReport] prints it.
@NullMarked
package io.raftctl.cli.testraft;

import org.jspecify.annotations.NullMarked;
