/// A whole node: its ports, and the parts behind them.
///
/// ```
/// NodeServer -> NodePorts -> ClientPort -+-> server.http  server.routes +
///     |                   -> HttpPort    +-> server.grpc  RpcMethod ----+--> service --> node
///     |                                      server.etcd: both kinds                      ^
///     +-> GrpcTransport <-----------------------------------------------------------------+
/// ```
///
/// Read [NodeServer] first, which explains the order of a start, then [NodeServices], which builds
/// the service layer, and [RouteTable]. `server.connection` lets the connections of all ports draw
/// on the node's budget. `server.members` follows the addresses of the members.
@NullMarked
package io.raftctl.server;

import org.jspecify.annotations.NullMarked;
