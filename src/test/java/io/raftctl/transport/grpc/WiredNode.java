package io.raftctl.transport.grpc;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.raftctl.api.Address;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.RefusalKind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The network side of a node without the node: a real port, a real transport, and a record of all
/// messages that arrive.
final class WiredNode implements AutoCloseable {
  final NodeId id;
  final LinkFaults faults;
  final MessageCounts traffic = new MessageCounts();
  final Queue<Message> received = new ConcurrentLinkedQueue<>();
  final Queue<String> log = new ConcurrentLinkedQueue<>();
  final Queue<Expulsion> expelled = new ConcurrentLinkedQueue<>();
  final Set<NodeId> removed = new ConcurrentSkipListSet<>();
  final Map<NodeId, Long> incarnations = new ConcurrentSkipListMap<>();

  private final IoThread io;
  private final Server server;
  private final String cluster;
  GrpcTransport transport;

  WiredNode(String cluster, String id, int port, String... peers) throws IOException {
    this(cluster, id, port, Duration.ZERO, peers);
  }

  /// @param messageDelay the additional time of each message that arrives here
  WiredNode(String cluster, String id, int port, Duration messageDelay, String... peers)
      throws IOException {
    this.cluster = cluster;
    this.id = new NodeId(id);
    this.faults = new LinkFaults(this.id);
    this.io = new IoThread("io-" + id);
    PeerService service =
        new PeerService(
            cluster,
            this.id,
            (node, incarnation, _, _) -> refusal(node, incarnation, List.of(peers)),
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
            new GrpcTransport.Sender(cluster, id, address(), null),
            io,
            faults,
            traffic,
            _ -> {},
            log::add,
            expelled::add);
    transport.setIncarnation(100 + Long.parseLong(id.value()));
    transport.follow(peers);
  }

  private ClusterCheck.@Nullable Refusal refusal(
      NodeId node, long incarnation, List<String> peers) {
    incarnations.put(node, incarnation);
    if (removed.contains(node)) {
      return new ClusterCheck.Refusal(RefusalKind.EXCLUDED, "node " + node + " was removed");
    }
    return peers.contains(node.value())
        ? null
        : new ClusterCheck.Refusal(
            RefusalKind.OTHER, "its id '" + node + "' is none of this node's peers");
  }

  void send(Message... messages) {
    transport.send(List.of(messages));
  }

  /// Makes the I/O thread wait, and returns once it waits. The thread continues when the returned
  /// future is completed.
  CompletableFuture<Boolean> pauseIo() {
    CompletableFuture<Boolean> paused = new CompletableFuture<>();
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    io.execute(
        () -> {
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
