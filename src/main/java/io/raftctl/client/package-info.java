/// The client: finds the leader, sends commands, tries again, and reports the outcome.
///
/// ```
/// ClusterClient -> Retries -> LeaderFinder -> LeaderSearch -> wire/Poll
///       |            |                                            |
///       |            |                                            v
///       |            +--> HttpNodeClient (one node's routes) -> wire/Exchange (one request)
///       |
///       +--> Survey -> wire/Poll
///
/// WatchFeed: the changes of keys, from one node after the other
/// stream/StreamClient: many commands at once, over gRPC
/// ```
///
/// Read [io.raftctl.client.Outcome] and [io.raftctl.client.Problem] first: they describe how a
/// request ended. A [io.raftctl.client.ClusterException] contains a `Problem`. Then read
/// [io.raftctl.client.ClusterClient], which follows the most important rule: a command is sent
/// again under the same request id, so that it is applied once.
///
/// The package imports neither the core nor a node nor a server; their contracts are
/// docs/use/http.md and proto/. Only `stream` uses gRPC, protobuf and Netty.
@NullMarked
package io.raftctl.client;

import org.jspecify.annotations.NullMarked;
