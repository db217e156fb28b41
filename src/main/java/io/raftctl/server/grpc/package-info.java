/// Translates calls of gRPC to requests of the service layer, and sends requests to other nodes.
/// The messages are in `proto/`.
///
/// ```
/// GrpcApi -> RpcMethod -> CommandMethods, AdminMethods, and the methods in server.etcd
/// PeerAdmin -> PeerChannels -> the AdminMethods of another node
/// ```
///
/// Read [RpcMethod] first, then [GrpcApi].
@NullMarked
package io.raftctl.server.grpc;

import org.jspecify.annotations.NullMarked;
