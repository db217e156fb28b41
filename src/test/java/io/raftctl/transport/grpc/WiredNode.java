package io.raftctl.transport.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.api.Address;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.security.CertifiedName;
import io.raftctl.service.peers.PeeredNode;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerRefusal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The network side of a node without the node: a real port, a real transport, and a record of all
/// messages that arrive.
final class WiredNode implements AutoCloseable {
  final NodeId id;
  final LinkFaults faults;
  final MessageCounts traffic = new MessageCounts();
  final Queue<Message> received = new ConcurrentLinkedQueue<>();
  final Queue<String> log;
  final PeeredNode peered;
  final Queue<PeerRefusal> refusals = new ConcurrentLinkedQueue<>();
  final Map<NodeId, Long> incarnations = new ConcurrentSkipListMap<>();

  private final IoThread io;
  private final Server server;

  GrpcTransport transport;

  WiredNode(String cluster, String id, int port, String... peers) throws IOException {
    this(cluster, id, port, Duration.ZERO, peers);
  }

  /// @param messageDelay the additional time of each message that arrives here
  WiredNode(String cluster, String id, int port, Duration messageDelay, String... peers)
      throws IOException {
    this.peered = new PeeredNode(cluster, id, List.of(peers));
    this.log = peered.log;
    peered.node.role = "leader";
    peered.peering.begin(100 + Long.parseLong(id));
    this.id = new NodeId(id);
    this.faults = new LinkFaults(this.id);
    this.io = new IoThread("io-" + id);
    PeerService service =
        new PeerService(
            peered.peering::answerTo,
            this::refusal,
            faults,
            traffic,
            new MessageDelay(messageDelay, io::schedule),
            message -> received.add(message.message()),
            log::add);
    this.server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
            .bossEventLoopGroup(io.group())
            .workerEventLoopGroup(io.group())
            .channelType(NioServerSocketChannel.class)
            .directExecutor()
            .maxInboundMessageSize(Channels.INBOUND_BYTES_MAX)
            .addService(service)
            .build()
            .start();
  }

  Address address() {
    return new Address("127.0.0.1", server.getPort());
  }

  void connect(Map<NodeId, Address> peers) {
    transport =
        new GrpcTransport(
            new GrpcTransport.Sender(peered.peering::greeting, peered.peering::proofFor, null),
            io,
            faults,
            traffic,
            _ -> {},
            log::add,
            this::contacted);

    transport.follow(peers);
  }

  private @Nullable PeerRefusal refusal(
      Greeting sender, String to, @Nullable CertifiedName caller) {
    incarnations.put(sender.id(), sender.incarnation());
    return peered.peering.admission().refusal(sender, to, caller);
  }

  private void contacted(NodeId peer, PeerConnections.@Nullable Response response) {
    if (response != null && response.refusal() != null) {
      refusals.add(response.refusal());
    }
    peered.peering.contacted(peer, response);
  }

  void send(Message... messages) {
    transport.send(List.of(messages));
  }

  /// Makes the I/O thread wait, and returns once it waits. The thread continues when the returned
  /// future is completed.
  CompletableFuture<Boolean> pauseIo() {
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    io.execute(() -> {
      paused.complete(true);
      resumed.join();
    });
    paused.join();
    return resumed;
  }

  @Override
  public void close() {
    if (transport != null) {
      transport.close();
    }
    try {
      server.shutdownNow().awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    io.close();
  }
}
