package io.raftctl.api;

import java.time.Duration;

/// The limits of faults, which nodes and commands check.
public final class FaultLimits {
  /// The longest time after which a fault ends by itself.
  public static final Duration TIME_MAX = Duration.ofHours(24);

  /// The longest delay of a node's messages, which it keeps in memory meanwhile.
  public static final Duration DELAY_MAX = Duration.ofMinutes(1);

  private FaultLimits() {}
}
