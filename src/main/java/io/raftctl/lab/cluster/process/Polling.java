package io.raftctl.lab.cluster.process;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Waits for a state of processes or nodes, which send no notice of their changes.
public final class Polling {
  private static final long PAUSE_MILLIS = 20;

  private Polling() {}

  /// Checks the condition at least once, and again after each short pause.
  ///
  /// @return false if it does not hold in time
  public static boolean until(Duration timeout, BooleanSupplier condition)
      throws InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    while (!condition.getAsBoolean()) {
      if (deadline.isOver()) {
        return false;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return true;
  }

  /// The same, but an interrupt is an error for the user.
  public static boolean untilOrFail(Duration timeout, BooleanSupplier condition) {
    try {
      return until(timeout, condition);
    } catch (InterruptedException e) {
      throw ClusterException.interrupted(ErrorCode.UNAVAILABLE);
    }
  }
}
