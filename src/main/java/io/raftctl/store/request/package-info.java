/// The requests to the store and their results, with their formats in the log. Clients and nodes
/// share them.
///
/// Read [Request] first, then [Result]. [RequestRules] has the checks that need no keys. The
/// package does not import `keyspace`.
@NullMarked
package io.raftctl.store.request;

import org.jspecify.annotations.NullMarked;
