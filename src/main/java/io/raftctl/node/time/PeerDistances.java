package io.raftctl.node.time;

import io.raftctl.raft.Distances;
import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.RaftConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Passes the round-trip times of peers to the core, and warns the operator of peers that are too
/// far away.
///
/// Owned by the loop's thread.
public final class PeerDistances {
  /// A peer is reported only after it was too far away for this long: a machine that has just
  /// started or is busy answers late as well.
  private static final Duration CERTAIN_AFTER = Duration.ofSeconds(10);

  private static final long STEP_MILLIS = 100;

  private final Duration electionTimeout;
  private final Duration roundTripMax;
  private final long tickNanos;
  private final Consumer<String> log;
  private SortedMap<NodeId, Duration> reported = Collections.emptySortedMap();

  /// The time since which a peer is too far away, by the node's clock.
  private final TreeMap<NodeId, Long> farSince = new TreeMap<>();

  private final TreeSet<NodeId> warned = new TreeSet<>();

  /// @param log takes a line for the operator when a peer is too far away
  public PeerDistances(RaftConfig config, Duration tick, Consumer<String> log) {
    this.electionTimeout = tick.multipliedBy(config.electionTicksMin());
    this.tickNanos = tick.toNanos();
    long ticksMax = Distances.milliTicksMax(config.electionTicksMin());
    this.roundTripMax = Duration.ofNanos(ticksMax * tickNanos / 1_000);
    this.log = log;
  }

  /// Adds the round-trip times to `inputs` if they have changed.
  ///
  /// @param roundTrips the current times
  /// @param nowNanos the current time by the node's clock
  public void merge(SortedMap<NodeId, Duration> roundTrips, long nowNanos, List<Input> inputs) {
    if (roundTrips.equals(reported)) {
      return;
    }
    reported = roundTrips;
    TreeMap<NodeId, Long> milliTicks = new TreeMap<>();
    roundTrips.forEach((peer, time) -> {
      milliTicks.put(peer, time.toNanos() * 1_000 / tickNanos);
      warnIfFar(peer, time, nowNanos);
    });
    inputs.add(new Input.RoundTrips(milliTicks));
  }

  private void warnIfFar(NodeId peer, Duration roundTrip, long nowNanos) {
    if (roundTrip.compareTo(roundTripMax) <= 0) {
      farSince.remove(peer);
      warned.remove(peer);
      return;
    }
    farSince.putIfAbsent(peer, nowNanos);
    boolean certain = nowNanos - farSince.get(peer) >= CERTAIN_AFTER.toNanos();
    if (certain && warned.add(peer)) {
      warn(peer, roundTrip.toMillis());
    }
  }

  private void warn(NodeId peer, long millis) {
    log.accept(
        ("a round trip to node %s takes %d ms, and an election timeout of %d ms suits up to %d ms:"
                + " start every node with --election-timeout %dms, or no leader may last")
            .formatted(
                peer,
                millis,
                electionTimeout.toMillis(),
                roundTripMax.toMillis(),
                Math.ceilDiv(millis, STEP_MILLIS) * STEP_MILLIS));
  }
}
