package io.raftctl.lab.testraft.grpc;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.security.netty.ChannelBuilders;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// The proxy's connections to one process of a node.
final class GrpcNode implements AutoCloseable {
  private final ManagedChannel peerChannel;
  private final ManagedChannel clientChannel;

  /// Whether the process listens. Until then its calls fail, so that those of a killed process are
  /// never taken for its own.
  private volatile boolean isReady;

  GrpcNode(int port, int clientPort) {
    peerChannel = connect(port);
    clientChannel = clientPort == port ? peerChannel : connect(clientPort);
  }

  private static ManagedChannel connect(int port) {
    return ChannelBuilders.to(new InetSocketAddress(InetAddress.ofLiteral(Ports.HOST), port), null)
        .directExecutor()
        .disableRetry()
        .build();
  }

  ManagedChannel peerChannel() {
    return peerChannel;
  }

  ManagedChannel clientChannel() {
    return clientChannel;
  }

  boolean isReady() {
    return isReady && !peerChannel.isShutdown();
  }

  /// Tries to connect, without waiting. Returns true once: when the connection has been made.
  boolean becomesReady() {
    if (isReady) {
      return false;
    }
    peerChannel.resetConnectBackoff();
    isReady = peerChannel.getState(true) == ConnectivityState.READY;
    return isReady;
  }

  @Override
  public void close() {
    peerChannel.shutdownNow();
    clientChannel.shutdownNow();
  }
}
