package io.raftctl.transport.grpc;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.ProxyDetector;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.raftctl.api.Address;
import io.raftctl.security.TlsIdentity;
import io.raftctl.security.netty.ChannelBuilders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/// Opens channels from one node to another.
///
/// Some features of gRPC are switched off:
/// - Retries, because Raft repeats the messages that matter.
/// - Service configuration and proxies, because nodes are reached directly.
/// - Name resolution, because gRPC keeps a resolved name longer than a container keeps its address.
public final class Channels {
  /// The largest message: one entry of the largest size plus one batch of ordinary ones, with room
  /// to spare. A follower must be able to receive everything that a leader may send.
  public static final int INBOUND_BYTES_MAX = 16 << 20;

  /// The flow control window of a connection and of a stream: as many bytes as a leader sends to a
  /// peer without an answer, so that only the link limits the throughput. The size is fixed,
  /// because gRPC would find the best size by a ping for each received message, which would double
  /// the cost of a heartbeat.
  public static final int WINDOW_BYTES = 8 << 20;

  private static final int CONNECT_MILLIS_MAX = 1000;
  private static final ProxyDetector NO_PROXY = target -> null;

  private Channels() {}

  /// Resolves the name. May wait for the network, so it must not be called on the [IoThread].
  public static InetSocketAddress resolve(Address address) throws UnknownHostException {
    return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
  }

  /// The version of the certificate that this node shows, and of the authorities that it trusts; 0
  /// for plain text.
  public static int certificate(@Nullable TlsIdentity identity) {

    return identity == null ? 0 : identity.version();
  }

  /// Whether the other side of a connection has shown a certificate of an authority that this node
  /// no longer trusts.
  ///
  /// @param transport the attributes of the connection
  public static boolean isDistrusted(Attributes transport, @Nullable TlsIdentity identity) {

    SSLSession session = transport.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
    return identity != null && session != null && identity.problem(session) != null;
  }

  /// Opens a channel without waiting, with TLS if there is an identity. Its callbacks run on the
  /// given thread.
  public static ManagedChannel open(
      IoThread io, InetSocketAddress address, @Nullable TlsIdentity identity) {
    return open(io, address, identity, _ -> {});
  }

  /// @param sockets takes each socket of the channel before it is connected
  static ManagedChannel open(
      IoThread io,
      InetSocketAddress address,
      @Nullable TlsIdentity identity,
      Consumer<Channel> sockets) {
    return ChannelBuilders.to(address, identity)
        .eventLoopGroup(io.group())
        .channelFactory(
            () -> {
              Channel socket = new NioSocketChannel();
              sockets.accept(socket);
              return socket;
            },
            InetSocketAddress.class)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
        .directExecutor()
        .disableRetry()
        .disableServiceConfigLookUp()
        .proxyDetector(NO_PROXY)
        .maxInboundMessageSize(INBOUND_BYTES_MAX)
        .flowControlWindow(WINDOW_BYTES)
        .build();
  }
}
