/// The types that nodes and clients share. Each record reads and writes its own JSON
/// (docs/use/http.md).
///
/// ```
/// RequestId, Problem, Refusal              a request, and why it has failed
/// NodeReport, ClusterStatus -> Observation the status, and the rule for who leads
/// Members, TokenList, BlockedLinks         the answers for operators
/// Exchange -> SingleRequest                one HTTP request to an Address
/// ```
///
/// Read [io.raftctl.api.Problem] first. A [io.raftctl.api.ClusterException] carries one. The
/// package also has other code that both sides need, such as limits, tables, the choice of an id
/// for a new node, and the errors and the atomic replacement of files.
///
/// The package imports only `security`, for TLS and access tokens, and `raft.role`.
@NullMarked
package io.raftctl.api;

import org.jspecify.annotations.NullMarked;
