package io.raftctl.store.request;

import org.pcollections.TreePSet;

/// A lease, which deletes its keys when it ends. The store has no clock: a lease ends by a
/// [Request.LeaseRevoke].
///
/// @param remainingSeconds the time after which a new leader ends the lease, unless it is renewed:
///   `ttlSeconds`, or less if an earlier leader has recorded that
/// @param keys the keys that are attached to it
public record Lease(long id, long ttlSeconds, long remainingSeconds, TreePSet<Bytes> keys) {
  /// Shorter times to live are raised to this one, as etcd does with its default settings.
  public static final long TTL_SECONDS_MIN = 2;

  /// The longest time to live.
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  public static Lease granted(long id, long ttlSeconds) {
    return new Lease(id, ttlSeconds, ttlSeconds, TreePSet.empty());
  }

  public Lease withRemaining(long seconds) {
    return new Lease(id, ttlSeconds, Math.clamp(seconds, 0, ttlSeconds), keys);
  }

  public Lease with(Bytes key) {
    return new Lease(id, ttlSeconds, remainingSeconds, keys.plus(key));
  }

  public Lease without(Bytes key) {
    return new Lease(id, ttlSeconds, remainingSeconds, keys.minus(key));
  }
}
