package io.raftctl.server;

import io.raftctl.node.Node;
import io.raftctl.service.Background;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;

/// Runs brief actions on the thread that serves the sockets, and each other action on a virtual
/// thread of its own.
final class VirtualThreads implements Background {
  private final Node node;
  private final IoThread io;

  VirtualThreads(Node node, IoThread io) {
    this.node = node;
    this.io = io;
  }

  @Override
  public long nanos() {
    return node.clock().nanos();
  }

  @Override
  public void after(Duration delay, Runnable action) {
    if (delay.isZero()) {
      Thread.ofVirtual().name("store").start(action);
    } else {
      io.schedule(delay, () -> after(Duration.ZERO, action));
    }
  }

  @Override
  public void brieflyAfter(Duration delay, Runnable action) {
    if (delay.isZero()) {
      io.execute(action);
    } else {
      io.schedule(delay, action);
    }
  }
}
