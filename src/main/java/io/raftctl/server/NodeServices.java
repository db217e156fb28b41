package io.raftctl.server;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.etcd.AuthMethods;
import io.raftctl.server.etcd.ElectionMethods;
import io.raftctl.server.etcd.EtcdIds;
import io.raftctl.server.etcd.EtcdLink;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.KvMethods;
import io.raftctl.server.etcd.LeaseMethods;
import io.raftctl.server.etcd.MaintenanceMethods;
import io.raftctl.server.etcd.WatchMethod;
import io.raftctl.server.etcd.json.JsonGateway;
import io.raftctl.server.etcd.members.ClusterMethods;
import io.raftctl.server.etcd.members.KnownAttributes;
import io.raftctl.server.grpc.AdminMethods;
import io.raftctl.server.grpc.CommandMethods;
import io.raftctl.server.grpc.GrpcApi;
import io.raftctl.server.grpc.LeaderRequirement;
import io.raftctl.server.grpc.PeerChannels;
import io.raftctl.server.grpc.RpcMethod;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Background;
import io.raftctl.service.ClientApi;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.Peers;
import io.raftctl.service.lifecycle.AssembledServices;
import io.raftctl.service.peers.Peering;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.LargeDeletions;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.PeerService;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The methods of gRPC and of the JSON gateway, which call the [AssembledServices] of a node. It
/// gives these services real threads and connections.
public final class NodeServices implements AutoCloseable {
  private static final Duration DELETION_WAIT = Duration.ofSeconds(3);

  private final AssembledServices assembled;
  private final NodeLog log;
  private final RequestReports reports;
  private final Background background;
  private final KnownAttributes attributes;
  private final PeerChannels channels;
  private final LeaderRequirement requirement;
  private final List<RpcMethod<?, ?>> ownMethods = new ArrayList<>();
  private final List<RpcMethod<?, ?>> etcdMethods = new ArrayList<>();

  /// Starts the services.
  ///
  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  /// @param log takes lines for the operator
  public NodeServices(
      LocalMember served,
      EtcdSettings settings,
      String scheme,
      Peers peers,
      HealthService health,
      Peering peering,
      IoThread io,
      Background background,
      NodeLog log) {
    this.reports = new RequestReports(log, revision -> indexOfDeletion(served, revision));
    this.log = log;
    this.background = background;
    this.attributes = new KnownAttributes(served, peers, scheme);
    this.channels = new PeerChannels(io, served.credentials().identity());
    this.requirement = new LeaderRequirement(served.node(), background);
    EtcdLink link = new EtcdLink(served, channels, io);
    LongSupplier random = () -> ThreadLocalRandom.current().nextLong();
    this.assembled =
        new AssembledServices(
            served,
            peering,
            health,
            settings.ofServices(),
            new AssembledServices.Environment(peers, link, background, random, log));
    assembled.start();
    ownMethods.addAll(new CommandMethods(assembled.commands(), io).all());
    ownMethods.addAll(new AdminMethods(served, assembled.members(), health).all());
    StoreService store = assembled.store();
    if (store != null) {
      addEtcdMethods(served, store, link, settings, scheme);
    }
  }

  private void addEtcdMethods(
      LocalMember served, StoreService store, EtcdLink link, EtcdSettings settings, String scheme) {
    EtcdIds ids = new EtcdIds(served);
    etcdMethods.addAll(new KvMethods(store, ids, settings.requestBytesMax()).all());
    etcdMethods.addAll(new AuthMethods(assembled.users(), store, link, ids).all());
    etcdMethods.addAll(new LeaseMethods(store, ids).all());
    etcdMethods.add(new WatchMethod(store.watches(), ids).method());
    etcdMethods.addAll(new ElectionMethods(store, served.node(), ids).all());
    etcdMethods.addAll(
        new ClusterMethods(
                served,
                assembled.members(),
                assembled.leader(),
                link,
                attributes,
                ids,
                scheme,
                settings.learnersMax())
            .all());
    etcdMethods.addAll(
        new MaintenanceMethods(served, store, assembled.admin(), ids, settings).all());
  }

  public AssembledServices assembled() {
    return assembled;
  }

  NodeLog log() {
    return log;
  }

  public RequestReports reports() {
    return reports;
  }

  /// Remembers the names and client URLs of the members in a data directory.
  void keepAttributesIn(Path directory, Consumer<String> log) {
    attributes.keepIn(directory, background, log);
  }

  /// The services of gRPC for one port.
  ///
  /// @param peers takes the messages of other nodes; null on a port for clients only
  /// @param onlyMembers whether to refuse calls that no node has sent
  public List<ServerServiceDefinition> grpc(
      AccessControl access, @Nullable PeerService peers, boolean onlyMembers) {
    GrpcApi api =
        new GrpcApi(assembled.admin().served().node(), access, onlyMembers, requirement, reports);
    List<ServerServiceDefinition> all = new ArrayList<>();
    if (peers != null) {
      all.add(api.guard(peers.bindService(), true));
    }
    all.addAll(api.bind(ownMethods, ClientApi.RAFTCTL));
    all.addAll(api.bind(etcdMethods, ClientApi.ETCD));
    all.add(api.guard(new HealthStatusManager().getHealthService().bindService(), false));
    all.add(api.guard(ProtoReflectionServiceV1.newInstance().bindService(), false));
    return all;
  }

  /// The methods of etcd as JSON, for one port.
  public JsonGateway gateway(AccessControl access) {
    Map<String, RpcMethod<?, ?>> byName = new HashMap<>();
    etcdMethods.forEach(method -> byName.put(method.name(), method));
    return new JsonGateway(byName, access, requirement, reports);
  }

  @Override
  public void close() {
    channels.close();
  }

  /// A follower may get the leader's reply before it has applied the entry, so this waits briefly.
  private static OptionalLong indexOfDeletion(LocalMember served, long revision) {
    LargeDeletions deletions = Objects.requireNonNull(served.store()).largeDeletions();
    Node node = served.node();
    node.when(_ -> deletions.indexOf(revision).isPresent())
        .completeOnTimeout(node.status(), DELETION_WAIT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
    return deletions.indexOf(revision);
  }
}
