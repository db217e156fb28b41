package io.raftctl.security.netty;

import io.grpc.netty.NettyChannelBuilder;
import io.raftctl.security.TlsIdentity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// Begins the channels of nodes and clients.
public final class ChannelBuilders {
  private ChannelBuilders() {}

  /// A builder for a channel to a resolved address, with TLS if there is an identity.
  ///
  /// gRPC refuses a name that is no host by the rules of URIs, such as `db_1`, which Compose
  /// assigns. The channel then gets the IP address, and the name as its authority. That authority
  /// has no port, because gRPC would expect the port in the certificate too.
  public static NettyChannelBuilder to(InetSocketAddress address, @Nullable TlsIdentity identity) {
    NettyChannelBuilder builder;
    try {
      builder = NettyChannelBuilder.forAddress(address);
    } catch (IllegalArgumentException e) {
      InetAddress nameless = InetAddress.ofLiteral(address.getAddress().getHostAddress());
      builder =
          NettyChannelBuilder.forAddress(new InetSocketAddress(nameless, address.getPort()))
              .overrideAuthority(address.getHostString());
    }
    return NettyTls.secure(builder, identity);
  }
}
