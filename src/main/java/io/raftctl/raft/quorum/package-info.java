/// The rule for majorities, which the core, the health checks and the views share. It has a package
/// of its own, so that clients need not import the core. The package imports nothing of raftctl.
@NullMarked
package io.raftctl.raft.quorum;

import org.jspecify.annotations.NullMarked;
