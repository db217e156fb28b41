package io.raftctl.server.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.raftctl.security.TlsFailure;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import io.raftctl.transport.grpc.RateLimitedLog;
import io.raftctl.transport.grpc.ShownCertificate;
import java.net.InetSocketAddress;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// The use of TLS by a node's ports.
public final class PortTls {
  /// The limit of different refusals that are logged within ten seconds. It is above 1, so that one
  /// client with a wrong certificate does not hide another one.
  static final int LOGGED_REFUSALS_MAX = 16;

  /// Null for plain text only.
  private final @Nullable TlsConnections secured;

  private final boolean plain;
  private final RateLimitedLog refusals;
  private boolean ignoresUse;

  private PortTls(@Nullable TlsConnections secured, boolean plain, Consumer<String> log) {
    this.secured = secured;
    this.plain = plain;
    this.refusals = new RateLimitedLog(log, LOGGED_REFUSALS_MAX);
  }

  /// For a port that uses TLS.
  ///
  /// @param asksForCertificates whether clients may show a certificate
  /// @param alsoPlain whether plain text is accepted too, as while the cluster moves to TLS
  /// @param log takes a line when a connection is refused, at a limited rate
  public static PortTls of(
      TlsIdentity identity,
      boolean asksForCertificates,
      TlsProtocols protocols,
      boolean alsoPlain,
      Consumer<String> log) {
    return new PortTls(
        new TlsConnections(identity, asksForCertificates, protocols, log), alsoPlain, log);
  }

  /// For a port that uses plain text only.
  ///
  /// @param log takes a line when a connection is refused, at a limited rate
  public static PortTls none(Consumer<String> log) {
    return new PortTls(null, true, log);
  }

  /// Lets a certificate that is only for clients name a node. Call it before the port opens.
  public void ignoreUse() {
    ignoresUse = true;
  }

  boolean acceptsTls() {
    return secured != null;
  }

  public boolean acceptsPlainText() {
    return plain;
  }

  /// Logs that this connection is refused.
  void refused(Channel connection, String reason) {
    refusals.log("refused a connection from %s: %s".formatted(host(connection), reason));
  }

  /// The client's host. The log omits the client's port, which changes with each connection.
  static String host(Channel connection) {
    return connection.remoteAddress() instanceof InetSocketAddress address
        ? address.getAddress().getHostAddress()
        : "an unknown host";
  }

  /// Begins TLS on a connection.
  ///
  /// @throws IllegalStateException if the port does not accept TLS
  SslHandler handler(ChannelHandlerContext ctx, boolean hasHttp2) {
    if (secured == null) {
      throw new IllegalStateException("this port has no certificate");
    }
    SslHandler handler = secured.begin(ctx, hasHttp2);
    handler
        .handshakeFuture()
        .addListener(done -> {
          SSLException failure = done.cause() == null ? null : TlsFailure.in(done.cause());
          if (failure != null) {
            failed(ctx.channel(), failure, secured.identity());
          } else if (ignoresUse) {
            ShownCertificate.ignoreUse(handler.engine().getSession());
          }
        });
    return handler;
  }

  private void failed(Channel connection, SSLException failure, TlsIdentity own) {
    String problem = TlsFailure.certificateProblem(failure);
    String disagreement = TlsFailure.disagreement(failure);
    if (problem != null) {
      refused(connection, problem);
      LastAnswer.closeAfter(connection);
    } else if (TlsFailure.isDistrust(failure)) {
      refusals.log("a client at " + host(connection) + " " + TlsFailure.describe(failure, own));
    } else if (disagreement != null) {
      refused(connection, disagreement);
    }
  }

  /// The session of a connection; null for plain text.
  static @Nullable SSLSession session(ChannelPipeline pipeline) {
    SslHandler handler = pipeline.get(SslHandler.class);
    return handler == null ? null : handler.engine().getSession();
  }
}
