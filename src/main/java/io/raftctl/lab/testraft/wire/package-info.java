/// Reads the JSON messages of somebody else's Raft as the RPCs of Figure 2.
///
/// ```
/// Packet -> Fields (by FieldNames) -> Dialect -> Rpc
/// ```
///
/// Read [Rpc] first. This package knows no processes and judges nothing.
@NullMarked
package io.raftctl.lab.testraft.wire;

import org.jspecify.annotations.NullMarked;
