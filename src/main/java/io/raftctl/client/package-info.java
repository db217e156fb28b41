/// The client: finds the leader, sends commands, tries again, and reports the outcome.
///
/// ```
/// AdminClient, store/StoreClient
///    |-> ClusterClient: the loop for calls to the leader     decides: logic/Retries
///    |-> ResumingReader: logs and watches, node after node   decides: logic/Failover
///           |-> Survey: asks several nodes at once           decides: logic/LeaderSearch
///           |-> NodeClient: one request to one node -> api/Exchange
///
/// stream/StreamClient: many commands at once, over gRPC
/// ```
///
/// Read [io.raftctl.client.Outcome] and [io.raftctl.api.Problem] first: they describe how a request
/// ended. A [io.raftctl.api.ClusterException] contains a `Problem`. Then read
/// [io.raftctl.client.ClusterClient], which follows the most important rule: a command is sent
/// again under the same request id, so that it is applied once.
///
/// The package imports neither the core nor a node nor a server; their contracts are
/// docs/use/http.md and proto/. Only `stream` uses gRPC, protobuf and Netty, whose start takes
/// longer than a whole shell command.
///
/// ## Decisions
///
/// - One-shot commands use HTTP/1.1 and the client of the JDK, because loading gRPC would double
///   their time. `submit -`, `bench` and `torture` send their commands over gRPC.
@NullMarked
package io.raftctl.client;

import org.jspecify.annotations.NullMarked;
