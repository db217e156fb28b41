package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.node.CommandEnvelope;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.EchoNode;
import io.raftctl.server.NodeServices;
import io.raftctl.server.VirtualThreads;
import io.raftctl.server.grpc.PeerAdmin;
import io.raftctl.service.TestAccess;
import io.raftctl.service.admin.FaultControl;
import io.raftctl.service.admin.HealthService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.peers.PeerSettings;
import io.raftctl.service.peers.PeeredNode;
import io.raftctl.service.peers.Peering;
import io.raftctl.statemachine.session.SessionCommand;
import io.raftctl.store.KeyValueStore;
import io.raftctl.store.request.Request;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The services of etcd, and that for commands, with a node and a store that the test controls.
public final class OneNode implements AutoCloseable {
  private static final NodeId SELF = new NodeId("1");

  public final EchoNode node = new EchoNode(SELF);
  final KeyValueStore store = new KeyValueStore();
  public final NodeServices services;
  final List<ServerServiceDefinition> grpc;
  final ManagedChannel channel;
  final Address address;
  public final LocalMember served;
  public final IoThread io = new IoThread("test");
  final LinkFaults links = new LinkFaults(SELF);
  private final PeerAdmin peers;
  private final Server server;

  public OneNode() throws IOException {
    this(new TreeMap<>());
  }

  /// A follower of a node in another cluster. It passes calls on to that node.
  static OneNode following(Address leader) throws IOException {
    NodeId other = new NodeId("2");
    OneNode follower = new OneNode(new TreeMap<>(Map.of(other, leader)));
    follower.node.role = "follower";
    follower.node.leader = other;
    return follower;
  }

  /// @param members the addresses of other nodes
  private OneNode(SortedMap<NodeId, Address> members) throws IOException {
    members.put(SELF, new Address("127.0.0.1", 1));
    MessageCounts traffic = new MessageCounts();
    FaultControl faults = new FaultControl(SELF, Set.of(SELF), false, links, null, null);
    served =
        new LocalMember(
            node,
            new LocalMember.Names("test", SELF, members, members, () -> MemberAttributes.NONE),
            new LocalMember.Links(faults, traffic, ClientCredentials.NONE, List::of),
            null,
            store,
            CommandSize.DEFAULT_BYTES_MAX);
    peers = new PeerAdmin(served, io);
    services =
        new NodeServices(
            served,
            EtcdSettings.DEFAULT,
            "http",
            peers,
            new HealthService(
                served, _ -> completedFuture(Optional.empty()), Long.MAX_VALUE, () -> 0, List::of),
            new Peering(
                new PeerSettings("test", SELF, members, List.of(), false, false),
                node,
                1,
                new PeeredNode("test", "1", List.of()),
                _ -> {}),
            io,
            new VirtualThreads(node, io),
            _ -> {});
    grpc = services.grpc(TestAccess.of(node, false), null, false);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .bossEventLoopGroup(io.group())
            .workerEventLoopGroup(io.group())
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .addServices(grpc)
            .build()
            .start();
    address = new Address("127.0.0.1", server.getPort());
    channel = Channels.open(io, new InetSocketAddress(address.host(), address.port()), null);
  }

  void put(String key) {
    assertThat(store.apply(1, ("put " + key + " v").getBytes(UTF_8)).ok()).isTrue();
  }

  /// The commands in the log, without the settings that a leader writes on a timer.
  List<SessionCommand> commands() {
    return node.committed(1).stream()
        .map(entry -> CommandEnvelope.decode(entry.data()))
        .filter(it -> !(KeyValueStore.requestOf(it.machineCommand()) instanceof Request.Settings))
        .toList();
  }

  @Override
  public void close() {
    channel.shutdownNow();
    server.shutdownNow();
    services.close();
    peers.close();
    node.close();
    io.close();
  }
}
