package io.raftctl.server;

import io.raftctl.node.Node;
import io.raftctl.service.Background;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/// Runs brief actions on the thread that serves the sockets, and each other action on a virtual
/// thread of its own.
public final class VirtualThreads implements Background, AutoCloseable {
  private final Node node;
  private final IoThread io;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("store").factory());

  public VirtualThreads(Node node, IoThread io) {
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
      start(action);
    } else {
      io.schedule(delay, () -> after(Duration.ZERO, action));
    }
  }

  private void start(Runnable action) {
    try {
      threads.execute(action);
    } catch (RejectedExecutionException closed) {
      // The node has ended, so the action has no purpose.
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

  /// Drops further actions, and waits for those that are running. Brief actions end with the
  /// [IoThread].
  @Override
  public void close() {
    threads.close();
  }
}
