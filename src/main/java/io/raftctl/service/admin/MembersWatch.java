package io.raftctl.service.admin;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Wakes threads that wait for the end of a change of the members. Any thread may call.
public final class MembersWatch {
  /// Reports that the members or their roles have changed.
  public synchronized void changed() {
    notifyAll();
  }

  /// Returns once the condition holds, or at the deadline.
  ///
  /// @param over the condition, tested at first and after each change; must not block
  /// @param deadline by `System.nanoTime`
  public synchronized void await(BooleanSupplier over, long deadline) throws InterruptedException {
    while (!over.getAsBoolean() && deadline - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
    }
  }
}
