package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.RequestException;
import io.raftctl.transport.Expulsion;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The options by which a node finds its cluster.
///
/// @param cluster the cluster's name in messages between nodes
/// @param members the addresses of `--peers`, and that of this node
/// @param join the addresses of `--join`
/// @param isOfEtcdCommand whether `raftctl etcd` has started the node. As in etcd, the data then
///   take precedence over the options, and an address from `etcdctl member update` stays in the log
/// @param bootstrapsWithMajority whether a majority of `members` may bootstrap a cluster while the
///   others do not answer
public record PeerSettings(
    String cluster,
    NodeId id,
    SortedMap<NodeId, Address> members,
    List<Address> join,
    boolean isOfEtcdCommand,
    boolean bootstrapsWithMajority) {

  /// Whether an empty directory would become a cluster of this node alone.
  boolean namesNoPeer() {
    return members.size() == 1 && join.isEmpty();
  }

  /// The options with which this node returns to a cluster that it has learned of from its members;
  /// null if the operator has to name that cluster.
  public @Nullable PeerSettings returningTo(Expulsion.FormerCluster former) {
    return isOfEtcdCommand || former.name().equals(cluster)
        ? new PeerSettings(
            former.name(), id, members, former.members(), isOfEtcdCommand, bootstrapsWithMajority)
        : null;
  }

  /// Refuses options that describe another cluster than the data directory does. The members may
  /// have changed since the options were written, so a single peer in common is enough.
  ///
  /// @param raft the core with the directory's log
  /// @throws ClusterException with the way out
  public void requireFit(Raft raft, String directory) {
    if (isOfEtcdCommand) {
      return;
    }
    if (!raft.identity().isRecorded() || raft.isDamaged()) {
      return; // The log is incomplete, so its members may be out of date.
    }
    Configuration logged = raft.members();
    SortedSet<NodeId> others = logged.members();
    others.remove(id);
    SortedSet<NodeId> known = new TreeSet<>(others);
    known.addAll(logged.removed());
    String holds =
        others.isEmpty()
            ? "%s holds a cluster of node %s alone".formatted(directory, id)
            : "%s holds a cluster of the nodes %s"
                .formatted(directory, RequestException.list(logged.members()));
    if (!join.isEmpty() && known.isEmpty()) {
      throw ClusterException.usage(
          holds + ", so it cannot --join another one",
          "choose another --data-dir to join, or leave out --join to use these data");
    }
    if (members.size() > 1 && Collections.disjoint(members.keySet(), known)) {
      throw ClusterException.usage(
          holds + ", but --peers names " + RequestException.list(members.keySet()),
          "choose another --data-dir for a new cluster, or start this node as before and add the"
              + " others with --join");
    }
    if (join.isEmpty()
        && members.size() == 1
        && !others.isEmpty()
        && logged.addresses().isEmpty()) {
      throw ClusterException.usage(
          holds + ", but no --peers names the others",
          "add --peers, or choose another --data-dir for a cluster of one node");
    }
  }
}
