package io.raftctl.server.connection;

import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.util.List;

/// A listening socket that reports why it cannot accept a connection. Netty itself only waits a
/// second, and tries again.
public final class ListeningChannel extends NioServerSocketChannel {
  private final Connections connections;

  public ListeningChannel(Connections connections) {
    this.connections = connections;
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws Exception {
    try {
      return super.doReadMessages(accepted);
    } catch (IOException e) {
      if (isOpen()) {
        connections.acceptFailed(e);
      }
      throw e;
    }
  }
}
