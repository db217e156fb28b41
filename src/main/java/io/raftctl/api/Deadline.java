package io.raftctl.api;

import java.time.Duration;

/// The latest time for an answer, by the monotonic clock.
public record Deadline(long nanos) {
  public static Deadline after(Duration timeout) {
    return new Deadline(System.nanoTime() + timeout.toNanos());
  }

  /// The earlier one of this and `duration` from now.
  public Deadline atMost(Duration duration) {
    Deadline other = after(duration);
    return other.nanos - nanos < 0 ? other : this;
  }

  /// The time that is left, never negative.
  public Duration remaining() {
    return Duration.ofNanos(Math.max(0, nanos - System.nanoTime()));
  }

  public boolean isOver() {
    return nanos - System.nanoTime() <= 0;
  }
}
