package io.raftctl.lab.torture.nemesis;

import io.raftctl.client.ClusterException;

/// Stops the injection of faults when this process shuts down.
///
/// A fault can outlive this process. The shutdown hook closes the gate before it heals all faults.
/// So no fault can follow, even if the thread of the rounds still runs. Any thread may call.
public final class Gate {
  private boolean closed; // Guarded by this.

  /// Injects a fault, and returns the number of its effects.
  @FunctionalInterface
  public interface CountingInjector {
    int run() throws ClusterException;
  }

  /// Runs `injector` unless the gate is closed.
  ///
  /// @throws ClusterException if the gate is closed
  public synchronized void pass(Repeater.Request injector) throws ClusterException {
    requireOpen();
    injector.send();
  }

  /// The same for a fault whose effects are known at once.
  public synchronized int count(CountingInjector injector) throws ClusterException {
    requireOpen();
    return injector.run();
  }

  private void requireOpen() throws ClusterException {
    if (closed) {
      throw ClusterException.unavailable(
          "no fault is injected, since this process is shutting down", "");
    }
  }

  /// Refuses all later faults. If a fault is being injected now, returns after that.
  public synchronized void close() {
    closed = true;
  }
}
