/// A whole node: its ports, and the parts behind them.
///
/// ```
///                        +--> ClientPort --> server.http   JSON over HTTP/1.1 --+
/// NodeServer.start() ----+              \--> server.grpc   gRPC ----------------+--> server.served
///    |                   +--> HttpPort       curl, metrics ---------------------+     |
///    |                                                                                v
///    +--> GrpcTransport <----------------------------------------------------------- node
/// ```
///
/// Read [NodeServer] first, which explains the order of a start, then [NodeSettings]. The package
/// `service` contains everything that a protocol needs to know about the node. With the built-in
/// store, each `ClientPort` also serves clients of etcd; see the package `server.etcd`.
@NullMarked
package io.raftctl.server;

import org.jspecify.annotations.NullMarked;
