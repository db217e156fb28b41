package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import java.util.function.IntSupplier;

/// Stops the injection of faults when this process shuts down.
///
/// A fault can outlive this process. The shutdown hook closes the gate before it heals all faults.
/// So no fault can follow, even if the thread of the rounds still runs. Any thread may call.
public final class Gate {
  private boolean closed; // Guarded by this.

  /// Runs `injector` unless the gate is closed.
  ///
  /// @throws ClusterException if the gate is closed
  public synchronized void pass(Runnable injector) {
    requireOpen();
    injector.run();
  }

  /// The same for a fault whose effects are known at once.
  public synchronized int count(IntSupplier injector) {
    requireOpen();
    return injector.getAsInt();
  }

  private void requireOpen() {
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
