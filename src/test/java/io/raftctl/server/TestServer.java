package io.raftctl.server;

import io.grpc.ManagedChannel;
import io.raftctl.api.Address;
import io.raftctl.node.NodeListener;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.security.TlsIdentity;
import io.raftctl.transport.Transport;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// A real server on free ports with an [EchoNode] behind it, and clients for it.
public final class TestServer implements AutoCloseable {
  public final EchoNode node;
  public final NodeServer server;
  public final Queue<String> log = new ConcurrentLinkedQueue<>();
  private Transport transport = _ -> {};
  private @Nullable NodeListener listener;

  private final IoThread io = new IoThread("test-client");
  private final ManagedChannel channel;

  public TestServer(NodeSettings settings) {
    this(settings, null);
  }

  /// @param client the certificates of the clients of gRPC; null for plain text
  public TestServer(NodeSettings settings, @Nullable TlsIdentity client) {
    this.node = new EchoNode(settings.id());
    node.members = Configuration.of(settings.members().keySet());
    this.server =
        TestNodes.start(
            settings,
            node,
            (connected, hearing, taken) -> {
              taken.accept(node::close);
              transport = connected;
              listener = hearing;
              hearing.begins(7);
            },
            log::add);
    this.channel =
        Channels.open(io, new InetSocketAddress("127.0.0.1", server.address().port()), client);
  }

  /// Settings of node `id` on free ports, with faults on.
  public static NodeSettings settings(String id, Map<String, Address> peers) {
    SortedMap<NodeId, Address> members = new TreeMap<>();
    peers.forEach((peer, address) -> members.put(new NodeId(peer), address));
    return TestSettings.plain(
        "test",
        new NodeId(id),
        new Address("127.0.0.1", 0),
        new Address("127.0.0.1", 0),
        members,
        List.of(),
        Path.of("unused"),
        Duration.ofMillis(500),
        Duration.ofMillis(50),
        true,
        false,
        64 << 20,
        null);
  }

  /// Settings of a cluster of one on free ports, for a node with a store and a disk.
  public static NodeSettings alone(Path data) {
    return TestSettings.plain(
        "test",
        new NodeId("1"),
        new Address("127.0.0.1", 0),
        new Address("127.0.0.1", 0),
        new TreeMap<>(),
        List.of(),
        data,
        Duration.ofMillis(200),
        Duration.ofMillis(40),
        false,
        false,
        64 << 20,
        null);
  }

  public static TestServer single() {
    return new TestServer(settings("1", Map.of()));
  }

  /// Sends a message of the node.
  public void send(Message message) {
    transport.send(List.of(message));
  }

  /// Reports new members in the node's log to the server.
  public void changeMembers(Configuration members) {
    node.members = members;
    Objects.requireNonNull(listener).membersChanged(members);
    node.turned(node.status(), false);
  }

  /// Ends the node's leadership, and reports it to the server.
  public void stepDown() {
    node.role = "follower";
    node.turned(node.status(), false);
  }

  /// Reports that the node has stopped because of a failure.
  void halt(String reason) {
    Objects.requireNonNull(listener).halted(reason, new IllegalStateException(reason));
  }

  public ManagedChannel channel() {
    return channel;
  }

  public Address address() {
    return server.address();
  }

  /// A request to the client port.
  public HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return Requests.get(address(), path);
  }

  /// A request to the client port.
  public HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return Requests.post(address(), path, body);
  }

  /// A request to the port for operators.
  public HttpResponse<String> operator(String path) throws IOException, InterruptedException {
    return Requests.get(server.http(), path);
  }

  /// A bare connection to the client port.
  public Socket socket() throws IOException {
    return socket(address());
  }

  private static Socket socket(Address to) throws IOException {
    Socket socket = new Socket("127.0.0.1", to.port());
    socket.setSoTimeout(10_000);
    return socket;
  }

  /// Sends the bytes and returns all that comes back until the server closes the connection.
  public String exchange(String bytes) throws IOException {
    return exchange(address(), bytes);
  }

  /// The same on another port of the server.
  public String exchange(Address port, String bytes) throws IOException {
    try (Socket socket = socket(port)) {
      socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    io.close();
    node.role = "follower"; // A leader would wait two seconds for a successor, which never comes.
    server.close();
  }
}
