package io.raftctl.node.events;

/// Limits the number of events in a second. After a pause it allows a short burst.
final class RateLimit {
  private final long intervalMicros;
  private final long burstMicros;

  /// No event is allowed before this time. Each allowed event moves it by at least one interval.
  private long refusedUntilMicros;

  RateLimit(int perSecond, int burstMax) {
    this.intervalMicros = 1_000_000 / perSecond;
    this.burstMicros = burstMax * intervalMicros;
  }

  /// Whether one more event is allowed now. If so, it is counted.
  boolean allows(long nowMicros) {
    if (refusedUntilMicros > nowMicros) {
      return false;
    }
    refusedUntilMicros = Math.max(refusedUntilMicros, nowMicros - burstMicros) + intervalMicros;
    return true;
  }
}
