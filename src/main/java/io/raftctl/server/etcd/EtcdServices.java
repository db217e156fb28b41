package io.raftctl.server.etcd;

import io.grpc.BindableService;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.raftctl.node.store.Background;
import io.raftctl.node.store.ChangeNotifier;
import io.raftctl.node.store.LeaseExpiry;
import io.raftctl.node.store.LeaseRenewal;
import io.raftctl.node.store.LeaseTimes;
import io.raftctl.server.etcd.json.JsonGateway;
import io.raftctl.server.grpc.CallAccess;
import io.raftctl.server.grpc.ReadableRequests;
import io.raftctl.server.http.Routes;
import io.raftctl.service.PeerAdmin;
import io.raftctl.service.PeerChannels;
import io.raftctl.service.RunningMembers;
import io.raftctl.service.ServedNode;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.grpc.IoThread;
import java.util.List;
import java.util.stream.Stream;

/// The services of etcd, for the client port. gRPC answers calls of etcd's other services with
/// `UNIMPLEMENTED`.
public final class EtcdServices implements AutoCloseable {
  private final PeerChannels channels;
  private final LeaseExpiry expiry;
  private final ServedNode served;
  private final PeerAdmin peers;
  private final KvService kv;
  private final WatchService watches;
  private final LocalClient local;
  private final LeaderRequirement requirement;

  /// The services whose writes may have a [WriteId]. A call of the others may consist of several
  /// writes.
  private final List<BindableService> simple;

  private final List<BindableService> others;

  /// @param store the state machine of the node
  /// @param scheme the scheme of the nodes' addresses, `http` or `https`
  public EtcdServices(
      ServedNode served,
      KeyValueStore store,
      PeerAdmin peers,
      EtcdSettings settings,
      String scheme,
      IoThread io) {
    this.channels = new PeerChannels(io);
    LeaderCalls leader = new LeaderCalls(served, channels, io);
    ReplicatedStore replicated = new ReplicatedStore(served, store);
    LeaseTimes times = new LeaseTimes();
    Background background = new VirtualThreads(served.node(), io);
    this.expiry = new LeaseExpiry(replicated, times, background);
    this.served = served;
    this.peers = peers;
    this.kv =
        new KvService(
            replicated, leader, new PutBatches(channels, io), settings, KvService.REPLY_BYTES_MAX);
    ChangeNotifier notifier =
        new ChangeNotifier(
            replicated,
            background,
            (task, pause) -> new RepeatedTask("changes", task, pause)::request);
    LeaseService leases =
        new LeaseService(replicated, new LeaseRenewal(replicated, times, background), leader);
    this.local = new LocalClient(replicated, kv, leases, notifier);
    this.watches = new WatchService(replicated, () -> new WatchStarts(kv, leader), notifier);
    watches.start(settings.progressInterval(), io);
    this.simple = List.of(kv, leases);
    this.others =
        List.of(
            watches,
            new RelayService(kv),
            new LockService(local),
            new ElectionService(local),
            new ClusterService(
                served,
                replicated,
                leader,
                new KnownAttributes(served, peers, scheme),
                new RunningMembers(served, peers),
                scheme),
            new MaintenanceService(served, replicated, peers));
    this.requirement = new LeaderRequirement(served);
    requirement.start(io);
    expiry.start();
    AutoCompaction.start(replicated, settings.retention(), io);
  }

  WatchService watches() {
    return watches;
  }

  /// The services for gRPC.
  public List<ServerServiceDefinition> services() {
    LearnerRefusal refusal = new LearnerRefusal(served);
    return Stream.concat(
            simple.stream()
                .map(ReadableRequests::of)
                .map(service -> ServerInterceptors.intercept(service, new WriteId())),
            others.stream().map(ReadableRequests::of))
        .map(service -> ServerInterceptors.intercept(service, refusal, new PassedOn(), requirement))
        .toList();
  }

  /// The routes for the same services as JSON, and for keys over plain HTTP.
  ///
  /// @param next answers all other requests
  public Routes routes(CallAccess access, Routes next) {
    List<BindableService> all = Stream.concat(simple.stream(), others.stream()).toList();
    KeyRoutes keys = new KeyRoutes(local, served, access, next);
    return new JsonGateway(kv, all, served, peers, access, keys);
  }

  /// Ends the checks for expired leases, and closes the connections to other nodes.
  @Override
  public void close() {
    expiry.close();
    channels.close();
  }
}
