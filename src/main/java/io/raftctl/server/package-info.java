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
///
/// ## Decisions
///
/// - **A follower reads the client's socket once more before it forwards a request.** A node that
///   has just started reads its sockets late, and the cancellation may be waiting there. Cost: a
///   read for each connection and batch.
/// - **A separate thread computes a port's TLS handshakes.** nginx opens a new connection after
///   each cancelled call. Cost: a switch between threads for each step of a handshake.
/// - **A long reply is written piece by piece.** gRPC encodes a whole message at once. Cost: a pass
///   over the reply for its length.
/// - **A stream may send 64 KiB, and more once its request has memory.** A connection that stopped
///   reading would also stop the calls that return memory. Cost: a round trip for a larger request.
/// - **A connection beyond the limit is accepted as an overflow connection.** Only its first
///   request shows whether it is a member's. Cost: a newer overflow connection may close it.
@NullMarked
package io.raftctl.server;

import org.jspecify.annotations.NullMarked;
