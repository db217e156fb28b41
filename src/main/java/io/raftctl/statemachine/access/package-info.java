/// The access tokens, users and roles of a cluster, as a part of the replicated state.
///
/// [io.raftctl.statemachine.access.AccessTable] has the hashes of the tokens with their
/// permissions, and the [io.raftctl.statemachine.access.UserTable] of etcd's Auth. No node stores a
/// token or a password itself.
@NullMarked
package io.raftctl.statemachine.access;

import org.jspecify.annotations.NullMarked;
