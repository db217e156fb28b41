package io.raftctl.server.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.raftctl.server.connection.Connections;
import io.raftctl.server.connection.ListeningChannel;
import io.raftctl.service.budget.Budget;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/// A port for HTTP/1.1 only. It is bound at once; clients that connect before its start wait.
@SuppressWarnings("FutureReturnValueIgnored") // If a close fails, the connection is closed already.
public final class HttpPort implements AutoCloseable {
  private static final long CLOSE_MILLIS_MAX = 500;

  private final Channel channel;

  public HttpPort(Channel channel) {
    this.channel = channel;
  }

  /// Binds the only port of a process, which gets a budget of its own.
  public static HttpPort bind(
      InetSocketAddress address, Routes routes, int connectionsMax, IoThread io, PortTls tls)
      throws IOException {
    Budget budget = new Budget(Runtime.getRuntime().maxMemory());
    Connections connections = new Connections(budget, connectionsMax, io.group().next(), _ -> {});
    return bind(address, routes, connections, io, tls);
  }

  /// Binds a port of a node for operators or for monitoring.
  public static HttpPort bind(
      InetSocketAddress address, Routes routes, Connections connections, IoThread io, PortTls tls)
      throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(io.group())
            .channelFactory((ChannelFactory<ServerChannel>) () -> new ListeningChannel(connections))
            .option(ChannelOption.AUTO_READ, false) // Connections wait until the start.
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channel.pipeline().addLast(new TlsGate(tls, false));
                    HttpConnection.addTo(
                        channel.pipeline(),
                        routes,
                        connections.accept(channel, true, tls.acceptsTls()));
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(bound.cause());
    }
    return new HttpPort(bound.channel());
  }

  public int port() {
    return ((InetSocketAddress) channel.localAddress()).getPort();
  }

  /// Accepts connections, the waiting ones first.
  public void start() {
    channel.config().setAutoRead(true);
  }

  @Override
  public void close() {
    channel.close().awaitUninterruptibly(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
  }
}
