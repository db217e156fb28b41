package io.raftctl.service.peers;

import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.transport.Expulsion;
import io.raftctl.transport.PeerConnections.Response;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Decides whether this node must end, because it does not belong to its cluster.
///
/// A single peer may have the wrong data itself, so its word never ends a node that has another
/// leader. A node of another history is never believed.
///
/// @param self null if the node has no identity
/// @param responses the latest answers of the peers
record Exclusion(
    NodeStatus status, @Nullable NodeIdentity self, SortedMap<NodeId, Response> responses) {
  private static final String DIVERGED =
      "its log has diverged from that of the majority, which was probably rolled back";

  /// The reason to end; null if the node runs on.
  ///
  /// @param isLeaderless whether the node has known no leader for some time
  /// @param hasCaughtUp whether it has caught up since its start
  @Nullable Expulsion expulsion(boolean isLeaderless, boolean hasCaughtUp) {
    // A node that was added again passes its own removal while it catches up.
    if (status.isRemoved(status.id()) && (hasCaughtUp || isLeaderless)) {
      String why = MembershipChange.refusalOfRemoved(status.id());
      return Expulsion.of(new PeerRefusal(RefusalKind.EXCLUDED, why));
    }
    if (self != null && self.isRolledBack()) {
      return Expulsion.of(
          new PeerRefusal(RefusalKind.OUTDATED, PeerAdmission.rolledBack(status.id())));
    }
    if (status.members().hasQuorum(this::hasDiverged)) {
      return Expulsion.of(new PeerRefusal(RefusalKind.DIVERGED, DIVERGED));
    }
    SortedMap<NodeId, PeerRefusal> refusals = refusals(this::isFinal);
    boolean lacksQuorum =
        !refusals.isEmpty() && !status.members().hasQuorum(node -> !refusals.containsKey(node));
    for (Map.Entry<NodeId, PeerRefusal> refusal : refusals.entrySet()) {
      boolean hasOtherLeader = status.leader() != null && !refusal.getKey().equals(status.leader());
      if ((lacksQuorum && (refusals.size() > 1 || !hasOtherLeader))
          || (isLeaderless && refusal.getValue().kind() != RefusalKind.DUPLICATE)) {
        return Expulsion.of(refusal.getValue());
      }
    }
    return null;
  }

  /// Whether the logs of the peer and this node have diverged. Often only one of the two can tell.
  private boolean hasDiverged(NodeId peer) {
    Response response = responses.get(peer);
    if (response == null || self == null) {
      return false;
    }
    NodeIdentity theirs = response.greeting() == null ? null : response.greeting().identity();
    return (response.refusal() != null && response.refusal().kind() == RefusalKind.DIVERGED)
        || (theirs != null
            && theirs.id().equals(peer)
            && !theirs.cluster().conflictsWith(self.cluster())
            && status.divergence().hasDiverged(theirs.openings()));
  }

  private boolean isFinal(RefusalKind kind) {
    return switch (kind) {
      case EXCLUDED, OUTDATED, DUPLICATE -> true;
      case LOST_DISK ->
          self != null
              && !self.isRecorded()
              && !self.mayRejoin()
              && !status.obstacles().damage().any();
      case OTHER_CLUSTER,
          OTHER_HISTORY,
          DIVERGED,
          UNKNOWN_NODE,
          WRONG_RECEIVER,
          OLD_RELEASE,
          UNDECIDED,
          OTHER ->
          false;
    };
  }

  /// Whether a majority of the members has another cluster name, or their leader does not know this
  /// node. Start scripts of etcd then delete the data. So another history of the same name does not
  /// count: this node may have the last copy of the right one.
  ///
  /// @param peers the number of peers
  boolean isMismatched(int peers) {
    return refusals(RefusalKind.OTHER_CLUSTER::equals).size() > (peers + 1) / 2
        || !refusals(RefusalKind.UNKNOWN_NODE::equals).isEmpty();
  }

  private SortedMap<NodeId, PeerRefusal> refusals(Predicate<RefusalKind> counts) {
    SortedMap<NodeId, PeerRefusal> refusals = new TreeMap<>();
    responses.forEach((peer, response) -> {
      if (response.refusal() != null && counts.test(response.refusal().kind())) {
        refusals.put(peer, response.refusal());
      }
    });
    return refusals;
  }
}
