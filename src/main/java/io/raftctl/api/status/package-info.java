/// The status of nodes and of a cluster, and its members. Read [NodeReport] first. [Observation]
/// has the rule for who leads. The package imports only `api` and `raft.role`.
@NullMarked
package io.raftctl.api.status;

import org.jspecify.annotations.NullMarked;
