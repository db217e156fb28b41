package io.raftctl.transport.grpc;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.security.Security;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/// The one thread that serves all sockets of a node, incoming and outgoing.
///
/// Its tasks never wait, so one thread is enough. State that only this thread uses needs no lock:
/// streams, connections, and the queues between other threads and the network.
public final class IoThread implements AutoCloseable {
  static {
    // Netty reads these properties when its classes are loaded, so they must be set before. One
    // thread needs one arena, and small chunks keep an idle node small.
    setDefault("io.netty.allocator.numDirectArenas", "1");
    setDefault("io.netty.allocator.numHeapArenas", "1");
    setDefault("io.netty.allocator.maxOrder", "6");
    setDefault("io.netty.leakDetection.level", "disabled");
    // A name that could not be resolved may be available a moment later, when its container has
    // started.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
  }

  private final EventLoopGroup group;

  /// @param name the name of the thread in a thread dump
  public IoThread(String name) {
    this.group =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
  }

  private static void setDefault(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }

  /// The event loop for servers and channels of gRPC.
  public EventLoopGroup group() {
    return group;
  }

  /// Runs the task on the thread, soon; not at all once the thread is closed.
  public void execute(Runnable task) {
    try {
      group.execute(task);
    } catch (RejectedExecutionException closed) {
      // The sockets are closed, so the task has no purpose.
    }
  }

  /// Runs the task on the thread after `delay`; not at all once the thread is closed.
  @SuppressWarnings("FutureReturnValueIgnored") // Tasks are never cancelled.
  public void schedule(Duration delay, Runnable task) {
    try {
      group.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException closed) {
      // As in execute().
    }
  }

  /// Returns once the thread has ended, or after a second.
  @Override
  public void close() {
    group.shutdownGracefully(0, 500, TimeUnit.MILLISECONDS).awaitUninterruptibly(1000);
  }
}
