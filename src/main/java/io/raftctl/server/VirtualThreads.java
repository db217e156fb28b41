package io.raftctl.server;

import io.raftctl.node.Node;
import io.raftctl.service.Background;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;

/// Runs brief actions on the thread that serves the sockets, and each other action on a virtual
/// thread of its own.
record VirtualThreads(Node node, IoThread io) implements Background {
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
