package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.client.ClusterClient;
import java.time.Duration;

/// Repeats requests that may safely arrive twice, because a busy node may answer late.
public final class Repeater {
  public static final Repeater USUAL = new Repeater(Duration.ofSeconds(20));

  private static final Duration PAUSE = Duration.ofMillis(100);

  private final Duration time;

  /// @param time how long a request that fails is repeated
  public Repeater(Duration time) {
    this.time = time;
  }

  /// Returns once the request has succeeded.
  ///
  /// @throws ClusterException the last failure, if the time is over or this thread is interrupted
  public void send(Runnable request) {
    Deadline deadline = Deadline.after(time);
    while (true) {
      try {
        request.run();
        return;
      } catch (ClusterException e) {
        if (deadline.isOver() || !ClusterClient.pause(PAUSE)) {
          throw e;
        }
      }
    }
  }
}
