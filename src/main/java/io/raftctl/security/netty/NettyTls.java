package io.raftctl.security.netty;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.TlsProtocols;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Creates the TLS contexts for the connections of Netty and gRPC.
public final class NettyTls {
  /// A connection uses the first protocol of the port that the client offers. A proxy offers both,
  /// and can send gRPC only over HTTP/2.
  private static final List<String> BOTH_PROTOCOLS = List.of("h2", "http/1.1");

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
  /// @param hasHttp2 whether the port serves HTTP/2 beside HTTP/1.1
  public static SslContext server(
      TlsIdentity identity, boolean asks, TlsProtocols protocols, boolean hasHttp2) {
    ApplicationProtocolConfig offered =
        new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            hasHttp2 ? BOTH_PROTOCOLS : List.of("http/1.1"));
    // Netty's builder would first test a key store of its own, which delays the start of a node.
    SSLContext context = identity.newContext();
    context.getServerSessionContext().setSessionTimeout(TlsIdentity.SESSION_SECONDS);
    return new JdkSslContext(
        context,
        /* isClient= */ false,
        protocols.allSuites(),
        IdentityCipherSuiteFilter.INSTANCE,
        offered,
        asks ? ClientAuth.OPTIONAL : ClientAuth.NONE,
        protocols.versions().toArray(String[]::new),
        /* startTls= */ false);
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
