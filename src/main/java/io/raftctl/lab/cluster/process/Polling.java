package io.raftctl.lab.cluster.process;

import io.raftctl.api.Deadline;
import io.raftctl.client.ClusterException;
import java.time.Duration;

/// Waits for a state of processes or nodes, which send no notice of their changes.
public final class Polling {
  private static final long PAUSE_MILLIS = 20;

  /// A state to wait for.
  @FunctionalInterface
  public interface Condition {
    boolean holds() throws ClusterException;
  }

  private Polling() {}

  /// Checks the condition at least once, and again after each short pause.
  ///
  /// @return false if it does not hold in time
  public static boolean until(Duration timeout, Condition condition)
      throws ClusterException, InterruptedException {
    Deadline deadline = Deadline.after(timeout);
    while (!condition.holds()) {
      if (deadline.isOver()) {
        return false;
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    return true;
  }

  /// The same, but an interrupt is an error for the user.
  public static boolean untilOrFail(Duration timeout, Condition condition) throws ClusterException {
    try {
      return until(timeout, condition);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ClusterException.unavailable("interrupted", "");
    }
  }
}
