/// The role of a node, as the core, its events and clients name it. It has a package of its own, so
/// that clients need not import the core. The package imports nothing of raftctl.
@NullMarked
package io.raftctl.raft.role;

import org.jspecify.annotations.NullMarked;
