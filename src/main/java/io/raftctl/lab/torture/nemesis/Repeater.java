package io.raftctl.lab.torture.nemesis;

import io.raftctl.client.ClusterException;
import java.time.Duration;

/// Repeats requests that may safely arrive twice, because a busy node may answer late.
///
/// @param time how long a request that fails is repeated
public record Repeater(Duration time) {
  public static final Repeater USUAL = new Repeater(Duration.ofSeconds(20));

  private static final long POLL_MILLIS = 100;

  /// A request to one or more nodes.
  @FunctionalInterface
  public interface Request {
    void send() throws ClusterException;
  }

  /// Returns once the request has succeeded.
  ///
  /// @throws ClusterException the last failure, if the time is over or this thread is interrupted
  public void send(Request request) throws ClusterException {
    long deadline = System.nanoTime() + time.toNanos();
    while (true) {
      try {
        request.send();
        return;
      } catch (ClusterException e) {
        if (System.nanoTime() >= deadline || !pause()) {
          throw e;
        }
      }
    }
  }

  /// Returns false if this thread is interrupted.
  private static boolean pause() {
    try {
      Thread.sleep(POLL_MILLIS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
