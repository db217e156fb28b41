package io.raftctl.security.netty;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsVersion;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Creates the TLS contexts for the connections of Netty and gRPC.
public final class NettyTls {
  /// The connection uses the first of these that the client offers. `curl` and browsers offer both,
  /// and must not get HTTP/2, which only gRPC speaks here.
  private static final ApplicationProtocolConfig PROTOCOLS =
      new ApplicationProtocolConfig(
          Protocol.ALPN,
          SelectorFailureBehavior.NO_ADVERTISE,
          SelectedListenerFailureBehavior.ACCEPT,
          "http/1.1",
          "h2");

  /// The context for the channels of one identity, while its files stay the same. A new context
  /// resumes no session in which an earlier certificate was shown.
  private record Client(TlsIdentity identity, int version, SslContext context) {}

  /// The last context. It is reused, because a node opens a channel at each attempt to reach a
  /// peer.
  private static volatile @Nullable Client client;

  static {
    // With TLS 1.2, a client could otherwise show another certificate on an open connection. Java
    // reads this property at the first handshake of a server.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");

    // The JDK ends a handshake in which the client asks for a name with an underscore, as curl and
    // etcdctl do. A node has one certificate, so it need not read that name.
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
  }

  private NettyTls() {}

  /// The context for a port.
  ///
  /// @param asks whether clients may show a certificate; the services decide who needs one
  public static SslContext server(TlsIdentity identity, boolean asks, TlsVersion lowest) {
    try {
      return SslContextBuilder.forServer(identity.keys())
          .sslProvider(SslProvider.JDK)
          .trustManager(identity.trust())
          .protocols(lowest.protocols())
          .ciphers(TlsVersion.SUITES)
          .applicationProtocolConfig(PROTOCOLS)
          .clientAuth(asks ? ClientAuth.OPTIONAL : ClientAuth.NONE)
          .sessionTimeout(TlsIdentity.SESSION_SECONDS)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Makes the channel use TLS if there is an identity, and plain text otherwise.
  public static NettyChannelBuilder secure(
      NettyChannelBuilder channel, @Nullable TlsIdentity identity) {
    if (identity == null) {
      return channel.usePlaintext();
    }
    Client known = client;
    int version = identity.version();
    if (known == null || known.identity != identity || known.version != version) {
      known = new Client(identity, version, newContext(identity));
      client = known;
    }
    return channel.sslContext(known.context);
  }

  private static SslContext newContext(TlsIdentity identity) {
    try {
      return GrpcSslContexts.configure(
              SslContextBuilder.forClient()
                  .keyManager(identity.keys())
                  .trustManager(identity.trust()),
              SslProvider.JDK)
          .sessionTimeout(TlsIdentity.SESSION_SECONDS)
          .protocols(TlsIdentity.PROTOCOL)
          .build();
    } catch (SSLException e) {
      throw new IllegalStateException(e);
    }
  }
}
