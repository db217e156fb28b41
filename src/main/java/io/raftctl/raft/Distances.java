package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;

/// The round trip times to the peers, and the timeouts that follow from them.
///
/// A timeout must be longer than a round trip. Also, the timeouts of two nodes must rarely end
/// together, because both nodes would become candidates. A timeout of three round trips meets these
/// two conditions. Round trips only lengthen the configured timeout, because other nodes rely on
/// it: for the time in which voters ignore other candidates, and for the length of leases (thesis
/// §4.2.3, §6.4.1).
public final class Distances {
  /// The shortest timeout, in round trips.
  private static final int ROUND_TRIPS = 3;

  /// The longest timeout, as a multiple of the configured one. A wrong measurement must not keep a
  /// cluster without a leader for long.
  private static final int STRETCH_MAX = 5;

  private final int electionTicksMin;
  private SortedMap<NodeId, Long> milliTicks = Collections.emptySortedMap();

  Distances(int electionTicksMin) {
    this.electionTicksMin = electionTicksMin;
  }

  /// The longest round trip for which timeouts can be lengthened, in thousandths of a tick.
  public static long milliTicksMax(int electionTicksMin) {
    return Math.ceilDiv(1_000L * STRETCH_MAX * electionTicksMin, ROUND_TRIPS);
  }

  /// @param measured the round trip times, in thousandths of a tick
  void learn(SortedMap<NodeId, Long> measured) {
    milliTicks = measured;
  }

  /// The round trip to a node in whole ticks. 0 for this node, and for a node without a
  /// measurement.
  int to(NodeId node) {
    long known = milliTicks.getOrDefault(node, 0L);
    return (int) (Math.min(known, milliTicksMax(electionTicksMin)) / 1_000);
  }

  /// The round trip to the farthest of these nodes.
  int toAll(Collection<NodeId> nodes) {
    int farthest = 0;
    for (NodeId node : nodes) {
      farthest = Math.max(farthest, to(node));
    }
    return farthest;
  }

  /// The round trip to the nearest majority.
  int toMajority(Configuration members) {
    return (int) -members.quorumIndex(node -> -to(node));
  }

  /// The shortest timeout for an answer that takes a round trip of this length.
  int timeout(int roundTripTicks) {
    return Math.max(electionTicksMin, ROUND_TRIPS * roundTripTicks);
  }
}
