package io.raftctl.server.etcd;

import io.grpc.ManagedChannel;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.proto.etcd.MaintenanceGrpc;
import io.raftctl.proto.etcd.StatusRequest;
import io.raftctl.proto.etcd.StatusResponse;
import io.raftctl.raft.NodeId;
import io.raftctl.server.NodeServer;
import io.raftctl.server.NodeSettings;
import io.raftctl.server.TestNodes;
import io.raftctl.server.TestSettings;
import io.raftctl.testing.Await;
import io.raftctl.testing.CuttableLink;
import io.raftctl.testing.FreePorts;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A cluster of three nodes in this process, with a connection to each.
public final class ThreeNodes implements AutoCloseable {
  /// The tests expect the leader to stay. The nodes and their clients share a process without the
  /// start-up cache, and on a busy machine its first calls can keep a node busy for over a second.
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

  private final Path folder;
  private final EtcdSettings etcd;
  private final Duration electionTimeout;
  private final IoThread io = new IoThread("test-client");
  private final SortedMap<NodeId, Address> members = new TreeMap<>();
  private final SortedMap<NodeId, Address> listening = new TreeMap<>();
  private final List<CuttableLink> links = new ArrayList<>();
  private final List<NodeServer> servers = new ArrayList<>();
  private final List<ManagedChannel> channels = new ArrayList<>();

  /// Returns once all nodes know the leader and have caught up with it.
  ///
  /// @param folder gets the data directories
  public ThreeNodes(Path folder) throws IOException {
    this(folder, EtcdSettings.DEFAULT);
  }

  ThreeNodes(Path folder, EtcdSettings etcd) throws IOException {
    this(folder, etcd, ELECTION_TIMEOUT);
  }

  ThreeNodes(Path folder, EtcdSettings etcd, Duration electionTimeout) throws IOException {
    this(folder, etcd, electionTimeout, Duration.ZERO);
  }

  /// A cluster in which each new connection to a node takes this long.
  static ThreeNodes withConnectDelay(Path folder, Duration delay) throws IOException {
    return new ThreeNodes(folder, EtcdSettings.DEFAULT, ELECTION_TIMEOUT, delay);
  }

  private ThreeNodes(
      Path folder, EtcdSettings etcd, Duration electionTimeout, Duration connectDelay)
      throws IOException {
    this.electionTimeout = electionTimeout;
    this.folder = folder;
    this.etcd = etcd;
    for (int port : FreePorts.choose(3)) {
      members.put(new NodeId("" + (members.size() + 1)), new Address("127.0.0.1", port));
    }
    listening.putAll(members);
    if (connectDelay.isPositive()) {
      for (NodeId node : members.keySet()) {
        int port = FreePorts.choose(1).getFirst();
        listening.put(node, new Address("127.0.0.1", port));
        links.add(new CuttableLink(members.get(node).toString(), port, connectDelay));
      }
    }
    try {
      for (NodeId node : members.keySet()) {
        servers.add(TestNodes.start(settings(node), _ -> {}));
      }
    } catch (ClusterException e) {
      close();
      throw e;
    }
    for (int node = 0; node < servers.size(); node++) {
      channels.add(connect(address(node)));
    }
    Await.until("all nodes can serve", () -> servers.stream().allMatch(it -> it.ready().isDone()));
  }

  /// Opens a connection to any server. The caller closes it before this object.
  ManagedChannel connect(Address server) {
    return Channels.open(io, new InetSocketAddress(server.host(), server.port()), null);
  }

  public NodeSettings settings(NodeId node) {
    return TestSettings.withEtcd(
        TestSettings.plain(
            "test",
            node,
            listening.get(node),
            new Address("127.0.0.1", 0),
            members,
            List.of(),
            folder.resolve("node-" + node),
            electionTimeout,
            electionTimeout.dividedBy(15),
            false,
            false,
            64 << 20,
            null),
        etcd);
  }

  List<ManagedChannel> channels() {
    return channels;
  }

  /// The position of the leader in [#channels]. Asks all nodes again while there is none.
  int leader() {
    int leader = 0;
    while (!leads(channels.get(leader))) {
      leader = (leader + 1) % channels.size();
    }
    return leader;
  }

  private static boolean leads(ManagedChannel node) {
    StatusResponse status =
        MaintenanceGrpc.newBlockingStub(node).status(StatusRequest.getDefaultInstance());
    return status.getLeader() == status.getHeader().getMemberId();
  }

  /// Stops a node, as an operator does it.
  ///
  /// @param node its position in [#channels]
  void stop(int node) {
    servers.get(node).close();
  }

  /// Stops a node and starts it again.
  ///
  /// @param node its position in [#channels]
  void restart(int node) {
    stop(node);
    NodeId id = List.copyOf(members.keySet()).get(node);
    servers.set(node, TestNodes.start(settings(id), _ -> {}));
  }

  /// The address for clients.
  ///
  /// @param node its position in [#channels]
  Address address(int node) {
    return etcd.isOfEtcdCommand()
        ? TestNodes.clientAddress(servers.get(node))
        : List.copyOf(members.values()).get(node);
  }

  /// The addresses of all nodes, for clients.
  public String endpoints() {
    return members.values().stream().map(Address::toString).collect(Collectors.joining(","));
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    servers.forEach(NodeServer::close);
    links.forEach(CuttableLink::close);
    io.close();
  }
}
