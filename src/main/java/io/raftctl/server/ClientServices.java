package io.raftctl.server;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.server.etcd.EtcdServices;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.grpc.AdminService;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.server.grpc.ClientService;
import io.raftctl.server.grpc.LegacyService;
import io.raftctl.server.grpc.ReadableRequests;
import io.raftctl.server.http.Routes;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.ServedNode;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.PeerService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The services for clients and nodes. All client ports of a node offer them, but only the port for
/// nodes takes messages of peers.
final class ClientServices implements AutoCloseable {
  private final Routes routes;
  private final @Nullable EtcdServices etcd;
  private final ServerServiceDefinition peers;
  private final List<ServerServiceDefinition> services = new ArrayList<>();

  /// @param settings the settings for clients of etcd
  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  /// @param routes answers requests over HTTP/1.1
  /// @param introduced receives the addresses of nodes that ask to be entered in the cluster's log
  ClientServices(
      EtcdSettings settings,
      String scheme,
      Routes routes,
      ServedNode served,
      PeerAdmin admin,
      PeerService peers,
      BiConsumer<NodeId, Address> introduced,
      IoThread io) {
    this.routes = routes;
    KeyValueStore store = served.store();
    this.etcd = store == null ? null : new EtcdServices(served, store, admin, settings, scheme, io);
    this.peers = ReadableRequests.of(peers);
    services.add(ReadableRequests.of(new ClientService(served, io)));
    services.add(ReadableRequests.of(new AdminService(served, admin, introduced)));
    services.add(ReadableRequests.of(new LegacyService(served)));
    if (etcd != null) {
      services.addAll(etcd.services());
    }
    services.add(new HealthStatusManager().getHealthService().bindService());
    services.add(ProtoReflectionServiceV1.newInstance().bindService());
  }

  /// The services for gRPC.
  ///
  /// @param ofNodes whether other nodes use the port
  List<ServerServiceDefinition> services(boolean ofNodes) {
    return ofNodes ? Stream.concat(Stream.of(peers), services.stream()).toList() : services;
  }

  /// The routes for HTTP/1.1.
  ///
  /// @param access checks the client's permissions again during long calls
  Routes routes(CallAccess access) {
    return etcd == null ? routes : etcd.routes(access, routes);
  }

  @Override
  public void close() {
    if (etcd != null) {
      etcd.close();
    }
  }
}
