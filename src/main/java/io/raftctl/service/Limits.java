package io.raftctl.service;

import java.time.Duration;

/// The limits of client requests.
public final class Limits {
  /// The time limit of a request that does not name one.
  public static final Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);

  public static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

  /// The longest time for which a request for the log may wait for the next entry.
  public static final Duration LOG_WAIT_MAX = Duration.ofSeconds(30);

  private Limits() {}
}
