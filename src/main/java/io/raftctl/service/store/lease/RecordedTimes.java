package io.raftctl.service.store.lease;

import io.raftctl.node.NodeStatus;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Lease;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/// Counts the recorded times of leases down, on every node, so that a change of the leader does not
/// begin them anew.
///
/// A lease whose recorded time is below its whole time cannot be renewed without another record. So
/// while a node sees the same record, the lease has not been renewed. Only time with a leader is
/// counted, because clients cannot renew their leases without one.
///
/// One thread at a time calls [#look]. Any thread may call the other methods.
final class RecordedTimes {
  /// A longer time between two looks is not counted in full. The node may have been paused.
  private static final long STEP_NANOS_MAX = Duration.ofSeconds(1).toNanos();

  /// @param lease the very object of the store. An equal one may come from a later record
  /// @param since the counted time at the first look that found it
  private record Seen(Lease lease, long since) {}

  /// @param counted the time with a leader up to this look
  private record Look(Map<Long, Seen> shortened, long counted) {}

  private volatile Look last = new Look(Map.of(), 0);
  private boolean started;
  private long lastNanos;

  /// Notes the records that this node has applied.
  void look(NodeStatus status, KeySpace keys, long now) {
    Look before = last;
    boolean hasLeader = status.leader() != null;
    long step = hasLeader && started ? Math.min(now - lastNanos, STEP_NANOS_MAX) : 0;
    long counted = before.counted + step;
    started = true;
    lastNanos = now;
    Map<Long, Seen> shortened = new TreeMap<>();
    for (Lease lease : keys.leases().values()) {
      if (lease.remainingSeconds() < lease.ttlSeconds()) {
        shortened.put(lease.id(), new Seen(lease, since(before, lease, counted)));
      }
    }
    last = new Look(shortened, counted);
  }

  @SuppressWarnings("ReferenceEquality") // See `Seen`.
  private static long since(Look look, Lease lease, long otherwise) {
    Seen seen = look.shortened.get(lease.id());
    return seen != null && seen.lease == lease ? seen.since : otherwise;
  }

  /// The time with a leader since the start of this node.
  long countedNanos() {
    return last.counted;
  }

  /// The time after which a lease may end, unless it is renewed. It may be negative.
  ///
  /// A record of one second less than the whole time stands for the whole time. A new leader writes
  /// it only to make renewals visible, and may do so within a second of the last one.
  long leftNanos(Lease lease) {
    Look look = last;
    boolean isWhole = lease.remainingSeconds() >= lease.ttlSeconds() - 1;
    long recorded = isWhole ? lease.ttlSeconds() : lease.remainingSeconds();
    return Duration.ofSeconds(recorded).toNanos()
        - (look.counted - since(look, lease, look.counted));
  }
}
