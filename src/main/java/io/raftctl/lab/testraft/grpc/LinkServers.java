package io.raftctl.lab.testraft.grpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.raftctl.lab.cluster.directory.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Has a port on loopback for each link, so the port of a call shows its sender and its receiver.
final class LinkServers implements AutoCloseable {
  private final List<Server> servers = new ArrayList<>();
  private final Consumer<PeerCall> onCall;

  /// @param onCall runs on a thread of gRPC, and must not block
  LinkServers(Consumer<PeerCall> onCall) {
    this.onCall = onCall;
  }

  /// Returns the port at which one node reaches the other one.
  int open(String from, String to) throws IOException {
    ServerCallHandler<byte[], byte[]> handler = (call, headers) -> listen(from, to, call, headers);
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.ofLiteral(Ports.HOST), 0))
            .directExecutor()
            .permitKeepAliveTime(0, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .fallbackHandlerRegistry(
                new HandlerRegistry() {
                  @Override
                  public ServerMethodDefinition<?, ?> lookupMethod(
                      String name, @Nullable String authority) {
                    return ServerMethodDefinition.create(RawCalls.method(name), handler);
                  }
                })
            .build()
            .start();
    servers.add(server);
    return server.getPort();
  }

  private ServerCall.Listener<byte[]> listen(
      String from, String to, ServerCall<byte[], byte[]> call, Metadata headers) {
    call.request(1);
    return new ServerCall.Listener<>() {
      @Override
      public void onMessage(byte[] request) {
        onCall.accept(new PeerCall(from, to, call, headers, request));
      }
    };
  }

  @Override
  public void close() {
    servers.forEach(Server::shutdownNow);
  }
}
