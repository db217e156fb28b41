package io.raftctl.service.peers;

import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerConnections.Response;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Keeps a node without a cluster from founding one beside the data of a peer.
///
/// A peer that does not answer may have such data, so an empty node waits for all of them. Restored
/// nodes have their data, and need only a majority.
///
/// A peer's cluster is no obstacle if the waiting nodes are among its founders. Then a crash has
/// interrupted the founding, and Raft decides between the first entries ([ClusterIdentity]).
final class FoundingGuard {
  private final PeerSettings settings;
  private final Node local;

  /// The latest answers of the nodes in the settings. An answer that proves a lost disk stays when
  /// its peer stops. So does that of an old release, which stops in order to be upgraded.
  private final SortedMap<NodeId, Response> responses = new TreeMap<>();

  /// The peers whose last answer showed no data of another cluster. A peer stays here when it
  /// stops: if it gets data later, so does a majority, which then refuses this node's bootstrap.
  private final SortedSet<NodeId> answered = new TreeSet<>();

  private @Nullable String obstacle;

  FoundingGuard(PeerSettings settings, Node local) {
    this.settings = settings;
    this.local = local;
  }

  /// Why this node does not bootstrap a cluster; null if it may, or if it has one.
  synchronized @Nullable String obstacle() {
    return obstacle;
  }

  /// The node has loaded its data, and has not taken a turn yet.
  synchronized void begin() {
    NodeIdentity self = ownIdentity();
    if (self != null) {
      decide(self);
    }
  }

  /// Null for the nodes of the paper, which have no incarnation and no data to protect.
  private @Nullable NodeIdentity ownIdentity() {
    NodeIdentity self = local.identity();
    return self == null || self.incarnation() == NodeIncarnation.UNKNOWN ? null : self;
  }

  /// @param response null if the peer cannot be reached
  synchronized void contacted(NodeId peer, @Nullable Response response) {
    NodeIdentity self = ownIdentity();
    if (self == null || !settings.members().containsKey(peer)) {
      return;
    }
    Response before = responses.get(peer);
    if (response != null) {
      responses.put(peer, response);
      NodeIdentity identity = identity(response);
      if (identity != null
          && identity.id().equals(peer)
          && !hasOtherData(identity.cluster(), planned(self))) {
        answered.add(peer);
      } else {
        answered.remove(peer);
      }
    } else if (before != null && !provesLostDisk(before, self) && !isOld(before)) {
      responses.remove(peer);
    }
    decide(self);
  }

  private void decide(NodeIdentity self) {
    String found = self.cluster().isFounded() ? null : findObstacle(self);
    if ((found == null) != (obstacle == null)) {
      local.blockFounding(found != null);
    }
    obstacle = found;
  }

  private @Nullable String findObstacle(NodeIdentity self) {
    ClusterIdentity planned = planned(self);
    for (Map.Entry<NodeId, Response> peer : responses.entrySet()) {
      Response response = peer.getValue();
      String node = "node %s at %s".formatted(peer.getKey(), response.address());
      NodeIdentity identity = identity(response);
      if (isOld(response)) {
        return node + " runs an old release, and may have the data of one";
      }
      if (provesLostDisk(response, self)) {
        return node + " knows this node with another data directory";
      }
      if (identity != null && hasOtherData(identity.cluster(), planned)) {
        return node + " has the data of one";
      }
      Greeting greeting = response.greeting();
      if (greeting != null && mayBeRenamed(peer.getKey(), greeting, self)) {
        String name = PeerRefusal.shown(greeting.cluster());
        return ("%s has the data of the cluster '%s'; if this member has lost its disk, add"
                + " --rejoin, and with 'raftctl node' also --cluster %s")
            .formatted(node, name, name);
      }
      if (response.refusal() == null && greeting != null && greeting.isStarting()) {
        return node + " is still loading its data";
      }
    }
    return settings.bootstrapsWithMajority() || self.cluster().origin() != 0 ? null : awaited();
  }

  /// Names the peers that have not answered that they are empty; null if there is none.
  private @Nullable String awaited() {
    String nodes =
        settings.members().entrySet().stream()
            .filter(it -> !it.getKey().equals(settings.id()) && !answered.contains(it.getKey()))
            .map(it -> "node %s at %s".formatted(it.getKey(), it.getValue()))
            .collect(Collectors.joining(" and "));
    return nodes.isEmpty()
        ? null
        : ("it waits for %s, which may have the data of one; with --bootstrap-majority, a majority"
                + " suffices")
            .formatted(nodes);
  }

  /// The identity of the cluster that this node would found with the other waiting nodes.
  private ClusterIdentity planned(NodeIdentity self) {
    SortedMap<NodeId, Long> waiting = new TreeMap<>();
    for (Response response : responses.values()) {
      NodeIdentity peer = identity(response);
      if (peer != null && !peer.cluster().isFounded()) {
        waiting.put(peer.id(), peer.incarnation());
      }
    }
    waiting.put(self.id(), self.incarnation());
    return ClusterIdentity.founded(self.cluster().origin(), settings.members().keySet(), waiting);
  }

  /// Restored nodes need not wait for a peer that was restored from other data.
  private static boolean hasOtherData(ClusterIdentity peer, ClusterIdentity planned) {
    return peer.conflictsWith(planned) && (peer.isFounded() || planned.origin() == 0);
  }

  /// Whether the peer may have this empty node's cluster under another name. A restore gives a
  /// cluster a new name, which may be only in the data directories.
  private boolean mayBeRenamed(NodeId expected, Greeting peer, NodeIdentity self) {
    return self.cluster().origin() == 0
        && !peer.cluster().equals(settings.cluster())
        && peer.id().equals(expected)
        && peer.identity() != null
        && peer.identity().recordsOther(self.id(), self.incarnation());
  }

  private boolean provesLostDisk(Response response, NodeIdentity self) {
    NodeIdentity peer = identity(response);
    return peer != null && peer.recordsOther(self.id(), self.incarnation());
  }

  private static boolean isOld(Response response) {
    return response.refusal() != null && response.refusal().kind() == RefusalKind.OLD_RELEASE;
  }

  /// Null for a cluster of another name, such as the one that a restored cluster replaces.
  private @Nullable NodeIdentity identity(Response response) {
    Greeting greeting = response.greeting();
    return greeting != null && greeting.cluster().equals(settings.cluster())
        ? greeting.identity()
        : null;
  }
}
