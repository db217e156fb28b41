package io.raftctl.health;

import io.raftctl.api.Amounts;
import io.raftctl.health.HealthFinding.Kind;
import java.util.ArrayList;
import java.util.List;

/// The problems of a peer that answers, as one node sees them.
final class PeerFindings {
  private static final long LAG_MAX = 100_000;
  private static final long ROUND_TRIP_MILLIS_MAX = 500;
  private static final int RESTARTS_MAX = 2;
  private static final int LATE_PERCENT_MIN = 20;

  private final NodeHealth node;
  private final Measurements.Peer peer;
  private final List<HealthFinding> found;

  private PeerFindings(NodeHealth node, Measurements.Peer peer, List<HealthFinding> found) {
    this.node = node;
    this.peer = peer;
    this.found = found;
  }

  static List<HealthFinding> of(NodeHealth node) {
    List<HealthFinding> found = new ArrayList<>();
    for (Measurements.Peer peer : node.measurements().peers()) {
      PeerFindings checks = new PeerFindings(node, peer, found);
      checks.checkRestarts();
      checks.checkPacketLoss();
      if (node.status().leads() && !peer.replication().silent() && peer.link().failure() == null) {
        checks.checkReplication();
        checks.checkRoundTrip();
      }
    }
    return found;
  }

  /// Whether commits would have to wait for the follower.
  static boolean lags(Measurements.Replication follower) {
    return follower.stalledMillis() > 0 || follower.behindMillis() > 0;
  }

  /// A busy peer answers late too, and other traffic of the host may be lost. Only both together
  /// show that this link loses packets.
  static boolean losesPackets(NodeHealth node, Measurements.Peer peer) {
    return peer.link().latePercent() >= LATE_PERCENT_MIN
        && node.measurements().progress().retransmittedPercent() > 0;
  }

  private void add(Kind kind, String evidence, String remedy) {
    found.add(new HealthFinding(kind, peer.id(), evidence, remedy));
  }

  private String host() {
    return peer.address().replaceAll(":[0-9]+$|[\\[\\]]", "");
  }

  private void checkRestarts() {
    long restarts = peer.link().recentRestarts();
    if (restarts > RESTARTS_MAX) {
      add(
          Kind.FREQUENT_RESTARTS,
          "Node %s has restarted %d times in ten minutes.".formatted(peer.id(), restarts),
          "Unless that was intended, read its log before each start, and that of its host, as with"
              + " 'dmesg'.");
    }
  }

  private void checkPacketLoss() {
    if (losesPackets(node, peer)) {
      add(
          Kind.PACKET_LOSS,
          ("Of the recent round trips from node %s to node %s, %d%% were late, and the host of node"
                  + " %s has retransmitted %d%% of its TCP segments.")
              .formatted(
                  node.id(),
                  peer.id(),
                  peer.link().latePercent(),
                  node.id(),
                  node.measurements().progress().retransmittedPercent()),
          "Check the network, as with 'ping -c 100 -i 0.2 %s' on that host.".formatted(host()));
    }
  }

  private void checkReplication() {
    Measurements.Replication follower = peer.replication();
    if (follower.stalledMillis() > 0) {
      add(
          Kind.STALLED_FOLLOWER,
          ("Node %s answers the heartbeats of node %s, but has stored no entry for %s;"
                  + " its lag is %d.")
              .formatted(
                  peer.id(), node.id(), Amounts.millis(follower.stalledMillis()), follower.lag()),
          ("Wait if it is receiving a snapshot. Otherwise read its log, and check the MTU of the"
                  + " link with 'ping -M do -s 1472 %s' on the host of node %s.")
              .formatted(host(), node.id()));
    } else if (follower.behindMillis() > 0 || follower.lag() > LAG_MAX) {
      String time =
          follower.behindMillis() == 0
              ? ""
              : ", and has not kept up for " + Amounts.millis(follower.behindMillis());
      add(
          Kind.LAGGING_FOLLOWER,
          "Node %s is %d entries behind the leader%s.".formatted(peer.id(), follower.lag(), time),
          "Wait if it is receiving a snapshot, or if LAG falls in 'raftctl status --watch'."
              + " Otherwise check its disk, and the bandwidth of its link.");
    }
  }

  private void checkRoundTrip() {
    long millis =
        node.status().details().links().roundTripMicros().getOrDefault(peer.id(), 0L) / 1_000;
    long timeout = node.measurements().progress().electionTimeoutMillis();
    if (millis > Math.max(ROUND_TRIP_MILLIS_MAX, timeout)) {
      add(
          Kind.SLOW_LINK,
          "A round trip from node %s to node %s takes %s."
              .formatted(node.id(), peer.id(), Amounts.millis(millis)),
          "Check the network. If the nodes are that far apart, raise --election-timeout on all of"
              + " them.");
    }
  }
}
