package io.raftctl.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.security.netty.NettyTls;
import io.raftctl.server.connection.Connection;
import io.raftctl.transport.grpc.RateLimitedLog;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;

/// The connections of a port that use TLS.
///
/// To revoke a certificate, its authority is replaced. So when the trusted authorities change, the
/// connections whose client has shown a certificate of another authority are closed. All others
/// stay open.
final class TlsConnections {
  /// Computes the keys and signatures of handshakes, so that they do not delay other connections.
  /// nginx opens a new connection after each cancelled call.
  private static final Executor HANDSHAKES =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("TLS handshakes").daemon().factory());

  private final TlsIdentity identity;
  private final boolean asks;
  private final TlsProtocols protocols;
  private final RateLimitedLog log;

  /// Each connection is here from the end of its handshake until it is closed.
  private final ChannelGroup open = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);

  private volatile Context context;

  /// The context for new connections, while the files of the identity stay the same. A new context
  /// resumes no earlier session, in which a client would not have to show its certificate again.
  private record Context(int version, boolean hasHttp2, SslContext tls) {}

  /// @param asks whether clients may show a certificate
  /// @param log takes a line when a connection is closed, at a limited rate
  TlsConnections(TlsIdentity identity, boolean asks, TlsProtocols protocols, Consumer<String> log) {
    this.identity = identity;
    this.asks = asks;
    this.protocols = protocols;
    this.log = new RateLimitedLog(log, PortTls.LOGGED_REFUSALS_MAX);
    this.context = newContext(true);
    identity.onNewAuthorities(() -> open.forEach(this::closeIfDistrusted));
  }

  private Context newContext(boolean hasHttp2) {
    return new Context(
        identity.version(), hasHttp2, NettyTls.server(identity, asks, protocols, hasHttp2));
  }

  TlsIdentity identity() {
    return identity;
  }

  /// Begins TLS on a connection.
  SslHandler begin(ChannelHandlerContext ctx, boolean hasHttp2) {
    Context used = context;
    if (used.version != identity.version() || used.hasHttp2 != hasHttp2) {
      used = newContext(hasHttp2);
      context = used;
    }
    int version = used.version;
    SslHandler handler =
        used.tls.newHandler(ctx.alloc(), step -> computeWhileOpen(ctx.channel(), step));
    handler
        .handshakeFuture()
        .addListener(done -> {
          if (done.isSuccess()) {
            begun(ctx.channel(), version);
          }
        });
    return handler;
  }

  /// After a burst, most of the waiting handshakes may belong to clients that have given up.
  private static void computeWhileOpen(Channel connection, Runnable step) {
    HANDSHAKES.execute(() -> {
      if (connection.isActive()) {
        step.run();
      }
    });
  }

  private void begun(Channel connection, int version) {
    open.add(connection);
    if (version != identity.version()) {
      closeIfDistrusted(connection); // The authorities may have changed during the handshake.
    }
  }

  private void closeIfDistrusted(Channel connection) {
    SSLSession session = PortTls.session(connection.pipeline());
    String problem = session == null ? null : identity.problem(session);
    if (problem != null) {
      log.log("closed a connection from %s: %s".formatted(PortTls.host(connection), problem));
      Connection.disconnect(connection);
    }
  }
}
