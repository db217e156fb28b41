package io.raftctl.transport;

import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The wall clocks of the peers that answer. Each is kept relative to this node's steady clock, so
/// a jump of its own wall clock shows at once. Any thread may call.
public final class PeerClocks {
  /// Smaller differences may be errors of the measurement.
  public static final long TOLERANCE_MILLIS = 1_000;

  /// The time of each peer at 0 on the steady clock. Guarded by this object.
  private final SortedMap<NodeId, Long> origins = new TreeMap<>();

  private volatile List<Long> sortedOrigins = List.of();

  /// @param steadyNanos the arrival of the peer's answer
  public synchronized void add(NodeId peer, long peerMillis, Duration roundTrip, long steadyNanos) {
    if (roundTrip.toMillis() <= TOLERANCE_MILLIS) {
      origins.put(peer, peerMillis + roundTrip.toMillis() / 2 - steadyNanos / 1_000_000);
      sortedOrigins = origins.values().stream().sorted().toList();
    }
  }

  public synchronized void forget(NodeId peer) {
    origins.remove(peer);
    sortedOrigins = origins.values().stream().sorted().toList();
  }

  /// How far this node's clock is ahead of each peer's.
  public synchronized SortedMap<NodeId, Long> aheadMillis(Instant own, long steadyNanos) {
    SortedMap<NodeId, Long> ahead = new TreeMap<>(origins);
    ahead.replaceAll((_, origin) -> own.toEpochMilli() - origin - steadyNanos / 1_000_000);
    return ahead;
  }

  /// The median of all clocks, and the earlier one of two in the middle. So a wrong clock of a
  /// minority has no effect.
  public long medianMillis(Instant own, long steadyNanos) {
    List<Long> peers = sortedOrigins;
    if (peers.isEmpty()) {
      return own.toEpochMilli();
    }
    long origin = own.toEpochMilli() - steadyNanos / 1_000_000;
    int middle = peers.size() / 2;
    long lower = middle == 0 ? Long.MIN_VALUE : peers.get(middle - 1);
    long correction = Math.clamp(origin, lower, peers.get(middle)) - origin;
    return own.toEpochMilli() + (Math.abs(correction) > TOLERANCE_MILLIS ? correction : 0);
  }
}
