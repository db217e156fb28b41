package io.raftctl.node.duties;

import org.jspecify.annotations.Nullable;

/// Measures how long a follower takes to store entries that are committed already. If it had to
/// replace another node in the quorum, commits would wait that long.
public final class FollowerDelay {
  /// The commit index at `targetNanos`. It moves on when the follower has reached it.
  private long target;

  private long targetNanos;

  /// The time of the first target that it has missed. It is behind until it reaches one in time.
  private @Nullable Long behindSinceNanos;

  /// @param stored the last entry that the follower has
  /// @param limitNanos the time in which a healthy follower reaches a target
  /// @return the time for which it has been behind, or 0
  public long update(long stored, long committed, long limitNanos, long now) {
    boolean isLate = target > 0 && now - targetNanos >= limitNanos;
    if (stored >= committed || (stored >= target && !isLate)) {
      behindSinceNanos = null;
    } else if (isLate && behindSinceNanos == null) {
      behindSinceNanos = targetNanos;
    }
    if (stored >= target) {
      target = committed;
      targetNanos = now;
    }
    return behindSinceNanos == null ? 0 : now - behindSinceNanos;
  }
}
