package io.raftctl.server;

import io.grpc.ServerServiceDefinition;
import io.raftctl.service.AccessControl;
import io.raftctl.transport.grpc.PeerService;
import java.util.List;

/// All that the ports of a node offer.
///
/// @param peers takes the messages of other nodes
record ClientServices(NodeServices services, RouteTable routes, PeerService peers) {
  /// The services of gRPC.
  ///
  /// @param ofNodes whether other nodes use the port
  List<ServerServiceDefinition> grpc(AccessControl access, boolean ofNodes) {
    return services.grpc(access, ofNodes ? peers : null);
  }
}
