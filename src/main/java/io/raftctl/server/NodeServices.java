package io.raftctl.server;

import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.raftctl.api.Address;
import io.raftctl.api.NodeLog;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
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
import io.raftctl.service.Admission;
import io.raftctl.service.Background;
import io.raftctl.service.ClientApi;
import io.raftctl.service.CommandService;
import io.raftctl.service.Identities;
import io.raftctl.service.LeaderForwarder;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.FindingLog;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.MemberService;
import io.raftctl.service.admin.Peers;
import io.raftctl.service.admin.ServedNode;
import io.raftctl.service.admin.TokenExpiry;
import io.raftctl.service.admin.TokenService;
import io.raftctl.service.admin.UserService;
import io.raftctl.service.store.StoreService;
import io.raftctl.service.store.StoreUpkeep;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.PeerService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The service layer of a node, with its real threads and its connections to other nodes, and the
/// methods of gRPC that call it.
public final class NodeServices implements AutoCloseable {
  final CommandService commands;
  private final AdminService admin;
  final MemberService members;
  final TokenService tokens;
  final HealthService health;
  final NodeLog log;
  private final Identities identities;
  private final RequestReports reports;

  /// Null if a program is the state machine.
  private final @Nullable StoreService store;

  private final Background background;
  private final KnownAttributes attributes;
  private final PeerChannels channels;
  private final LeaderRequirement requirement;
  private final List<RpcMethod<?, ?>> ownMethods = new ArrayList<>();
  private final List<RpcMethod<?, ?>> etcdMethods = new ArrayList<>();

  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  /// @param introduced receives the addresses of nodes that ask to be entered in the cluster's log
  /// @param log takes lines for the operator
  public NodeServices(
      ServedNode served,
      EtcdSettings settings,
      String scheme,
      Peers peers,
      HealthService health,
      BiConsumer<NodeId, Address> introduced,
      IoThread io,
      NodeLog log) {
    this.reports = new RequestReports(log);
    this.health = health;
    this.log = log;
    Node node = served.node();
    KeyValueStore keys = served.store();
    this.background = new VirtualThreads(node, io);
    Admission admission =
        new Admission(
            node,
            served.members(),
            keys,
            settings.operationsMax(),
            settings.requestBytesMax(),
            settings.api().hasStrictAuth());
    LongSupplier random = () -> ThreadLocalRandom.current().nextLong();
    this.attributes = new KnownAttributes(served, peers, scheme);
    this.channels = new PeerChannels(io, served.credentials().identity());
    this.commands = new CommandService(node, admission, served.program(), random);
    this.admin = new AdminService(served, peers, background);
    this.members =
        new MemberService(served.cluster(), node, served.members(), peers, introduced, background);
    this.tokens = new TokenService(served, commands, admin);
    new TokenExpiry(commands, served::clusterMillis, background).start();
    this.identities =
        new Identities(
            node, settings.loginLifetime(), served::clusterMillis, settings.api().hasStrictAuth());
    identities.start(background);
    new FindingLog(health::own, log).start(background);
    this.requirement = new LeaderRequirement(node, background);
    ownMethods.addAll(new CommandMethods(commands, io).all());
    ownMethods.addAll(new AdminMethods(served, members, health).all());
    if (keys == null) {
      this.store = null;
      return;
    }
    LeaderForwarder leader = new LeaderForwarder(node, served.members(), background);
    EtcdLink link = new EtcdLink(served, channels, io);
    EtcdIds ids = new EtcdIds(served);
    this.store = new StoreService(keys, commands, leader, link, background);
    store.start(settings.retention(), settings.progressInterval());
    store.startRepairs(log);
    store.startUpkeep(
        new StoreUpkeep.Limits(settings.historyBytes(), Runtime.getRuntime().maxMemory()),
        log::warn);
    etcdMethods.addAll(new KvMethods(store, ids, settings.requestBytesMax()).all());
    UserService users =
        new UserService(
            commands, admin, leader, identities.logins(), settings.api().passwordCost(), log);
    users.start();
    etcdMethods.addAll(new AuthMethods(users, store, link, ids).all());
    etcdMethods.addAll(new LeaseMethods(store, ids).all());
    etcdMethods.add(new WatchMethod(store.watches(), ids).method());
    etcdMethods.addAll(new ElectionMethods(store, node, ids).all());
    etcdMethods.addAll(
        new ClusterMethods(
                served, members, leader, link, attributes, ids, scheme, settings.learnersMax())
            .all(settings.api().hasStrictAuth()));
    etcdMethods.addAll(new MaintenanceMethods(served, store, admin, ids, settings).all());
  }

  public AdminService admin() {
    return admin;
  }

  public Identities identities() {
    return identities;
  }

  public RequestReports reports() {
    return reports;
  }

  public @Nullable StoreService store() {
    return store;
  }

  /// Remembers the names and client URLs of the members in a data directory.
  void keepAttributesIn(Path directory, Consumer<String> log) {
    attributes.keepIn(directory, background, log);
  }

  /// The services of gRPC for one port.
  ///
  /// @param peers takes the messages of other nodes; null on a port for clients only
  public List<ServerServiceDefinition> grpc(AccessControl access, @Nullable PeerService peers) {
    GrpcApi api = new GrpcApi(admin.served().node(), access, requirement, reports);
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
}
