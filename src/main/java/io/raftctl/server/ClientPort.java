package io.raftctl.server;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.raftctl.api.Address;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.GrpcMethods;
import io.raftctl.server.connection.GuardedService;
import io.raftctl.server.connection.ListeningChannel;
import io.raftctl.server.etcd.GrpcOptions;
import io.raftctl.server.http.PortSniffer;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.Routes;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.ShownCertificate;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// A port for clients, and perhaps for other nodes. It takes gRPC, and the HTTP routes over
/// HTTP/1.1 and HTTP/2.
final class ClientPort implements AutoCloseable {

  private static final Duration HANDSHAKE_MAX = Duration.ofSeconds(10);

  /// gRPC's clients wait 20 s for a handshake, and pause longer after each failed attempt. So the
  /// node never ends a held handshake before they do.
  private static final Duration HELD_MAX = Duration.ofSeconds(30);

  private final Server server;
  private final PortSniffer connections;

  ClientPort(Server server, PortSniffer connections) {
    this.server = server;
    this.connections = connections;
  }

  /// Binds the port. It answers requests from then on.
  ///
  /// @param offered the services of gRPC
  /// @param takesHttp2 see [PortSniffer]
  static ClientPort bind(
      Address address,
      Routes routes,
      List<ServerServiceDefinition> offered,
      Connections all,
      IoThread io,
      PortTls tls,
      GrpcOptions options,
      CompletionStage<?> takesHttp2)
      throws IOException {

    PortSniffer connections =
        new PortSniffer(routes, tls, all, GrpcMethods.of(offered), HANDSHAKE_MAX, takesHttp2);
    Duration handshakeMax = takesHttp2.toCompletableFuture().isDone() ? HANDSHAKE_MAX : HELD_MAX;
    Server server =
        connections
            .install(NettyServerBuilder.forAddress(Channels.resolve(address)))
            .bossEventLoopGroup(io.group())
            .workerEventLoopGroup(io.group())
            .channelFactory(() -> new ListeningChannel(all))
            .directExecutor() // No service blocks.
            .handshakeTimeout(handshakeMax.toSeconds(), TimeUnit.SECONDS)
            .maxInboundMessageSize(Channels.INBOUND_BYTES_MAX)
            .maxConcurrentCallsPerConnection(options.streamsMax())
            .maxConnectionIdle(10, TimeUnit.MINUTES)
            .keepAliveTime(options.pingInterval().toNanos(), TimeUnit.NANOSECONDS)
            .keepAliveTimeout(options.pingTimeout().toNanos(), TimeUnit.NANOSECONDS)
            .permitKeepAliveTime(options.clientPingIntervalMin().toNanos(), TimeUnit.NANOSECONDS)
            .permitKeepAliveWithoutCalls(true)
            .intercept(new ShownCertificate())
            .addServices(offered.stream().map(GuardedService::of).toList())
            .build()
            .start();
    return new ClientPort(server, connections);
  }

  int port() {
    return server.getPort();
  }

  @Override
  public void close() {
    server.shutdown(); // Takes no new connections.
    connections.disconnect();
    try {
      server.shutdownNow().awaitTermination(500, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
