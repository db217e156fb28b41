package io.raftctl.lab.simulation.invariants;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks the holders of one lock: each had the oldest key, their fences rise, and none goes on for
/// long without its key.
public final class LockHistory {
  /// The fence of each holder, by the revision of its victory. A holder may learn of its victory
  /// after its successor.
  private final TreeMap<Long, Long> fences = new TreeMap<>();

  /// A candidate reports its victory.
  ///
  /// @param keys the keys of the lock at this revision. Those without a lease are no candidates
  public void won(Bytes key, long fence, long revision, List<KeyValue> keys) {
    KeyValue oldest =
        keys.stream()
            .filter(pair -> pair.lease() != 0)
            .min(Comparator.comparingLong(KeyValue::createRevision))
            .orElse(null);
    Violation.unless(
        oldest != null && oldest.key().equals(key),
        "lock: %s has won at revision %d, but the oldest key is %s",
        key,
        revision,
        oldest);
    Map.Entry<Long, Long> before = fences.floorEntry(revision);
    Map.Entry<Long, Long> after = fences.higherEntry(revision);
    Violation.unless(
        (before == null || before.getValue() < fence)
            && (after == null || after.getValue() > fence),
        "fence: %s has won at revision %d with %d, between the victories %s and %s",
        key,
        revision,
        fence,
        before,
        after);
    fences.put(revision, fence);
  }

  /// A holder still counts the lock as its own, but its key is gone.
  ///
  /// @param since the time since then
  /// @param isForced whether somebody has deleted or overwritten the key, or revoked the lease, or
  ///   whether the lease may have ended early because a clock has jumped
  public static void holdsWithoutKey(Bytes key, Duration since, Duration ttl, boolean isForced) {
    Violation.unless(isForced, "holder: the lease of %s has ended before its holder stopped", key);
    // The lease outlives a key that is taken away, so the holder may renew it before its next read.
    Violation.unless(
        since.compareTo(ttl.plus(ttl.dividedBy(3))) <= 0,
        "holder: %s was lost %d ms ago, and its holder with a lease of %d s goes on",
        key,
        since.toMillis(),
        ttl.toSeconds());
  }
}
