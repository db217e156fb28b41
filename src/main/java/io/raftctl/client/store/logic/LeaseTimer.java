package io.raftctl.client.store.logic;

import java.time.Duration;

/// Knows when to renew a lease, and until when it certainly exists. Any thread may call.
///
/// The cluster counts the time of a lease from the moment at which it gets a renewal, and the timer
/// from the moment before the client sends one. So the timer ends first, even if no node answers.
/// The exception is a suspended machine: its clock stops, and the lease may end meanwhile.
public final class LeaseTimer {
  private static final long RETRY_NANOS = 100_000_000;

  private final Duration ttl;
  private long renewAtNanos;
  private long certainUntilNanos;

  /// Set once the lease may have ended. A late renewal does not change that.
  private boolean lost;

  /// @param sentNanos the time before the lease was requested
  public LeaseTimer(Duration ttl, long sentNanos) {
    this.ttl = ttl;
    restart(sentNanos);
  }

  /// Counts from the request, so that a slow answer does not delay the next renewal. The last tenth
  /// of the time to live is reserved for stopping the work that needs the lease.
  private void restart(long sentNanos) {
    renewAtNanos = sentNanos + interval().toNanos();
    certainUntilNanos = sentNanos + ttl.toNanos() / 10 * 9;
  }

  /// The time between two renewals.
  public Duration interval() {
    return ttl.dividedBy(3);
  }

  public synchronized long renewAtNanos() {
    return renewAtNanos;
  }

  public synchronized long certainUntilNanos() {
    return certainUntilNanos;
  }

  /// A node has answered the renewal that was sent at `sentNanos`.
  ///
  /// @param exists false if the lease had ended
  public synchronized void answered(long sentNanos, boolean exists, long nowNanos) {
    lost = isLost(nowNanos) || !exists;
    restart(sentNanos);
  }

  /// A renewal has failed, and is repeated soon.
  public synchronized void failed(long nowNanos) {
    renewAtNanos = nowNanos + RETRY_NANOS;
  }

  /// Gives the lease up.
  public synchronized void lose() {
    lost = true;
  }

  /// Whether the lease may have ended.
  public synchronized boolean isLost(long nowNanos) {
    lost |= certainUntilNanos - nowNanos <= 0;
    return lost;
  }
}
