package io.raftctl.client.stream;

import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.ResourceLeakDetector;
import io.raftctl.security.ClientCredentials;
import io.raftctl.security.netty.ChannelBuilders;
import java.net.InetSocketAddress;

/// Opens channels of gRPC from a client to a node.
public final class NodeChannels {
  private static final int WINDOW_BYTES = 4 << 20;
  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  static {
    // Netty would record a stack trace for every 128th buffer.
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
  }

  private NodeChannels() {}

  /// Opens a channel without waiting. The retries and the service discovery of gRPC are switched
  /// off, because the client decides when to call which node.
  public static ManagedChannel open(
      InetSocketAddress address, ClientCredentials credentials, EventLoop loop) {
    return ChannelBuilders.to(address, credentials.identity())
        .eventLoopGroup(loop)
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .disableRetry()
        .disableServiceConfigLookUp()
        .proxyDetector(_ -> null)
        .initialFlowControlWindow(WINDOW_BYTES)
        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
        .build();
  }

  /// Adds the token to each call, if there is one that this host may get.
  public static ClientInterceptor token(String host, ClientCredentials credentials) {
    Metadata headers = new Metadata();
    Metadata.Key<String> authorization =
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    credentials.tokenFor(host).ifPresent(token -> headers.put(authorization, "Bearer " + token));
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }
}
