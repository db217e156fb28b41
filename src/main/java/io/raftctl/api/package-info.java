/// The types that nodes and clients share. Each record reads and writes its own JSON
/// (docs/use/http.md).
///
/// ```
/// RequestId, Problem, EtcdError   a request, and why it has failed
/// TokenList, BlockedLinks         answers for operators
/// Exchange -> SingleRequest       one HTTP request to an Address
/// ```
///
/// Read [io.raftctl.api.Problem] first. A [io.raftctl.api.ClusterException] carries one. The
/// package also has the limits that both sides know. `status` and `file` are below it.
///
/// The package imports only `security`, for TLS and access tokens, and `raft.role`.
@NullMarked
package io.raftctl.api;

import org.jspecify.annotations.NullMarked;
