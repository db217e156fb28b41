package io.raftctl.service.lifecycle;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.status.Members;
import io.raftctl.raft.NodeId;
import io.raftctl.storage.DataDirectory;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The id of a node of `raftctl etcd`, its cluster, and the members that it knows at its start.
///
/// As in etcd, the members in the flags count only until a cluster has admitted the directory,
/// except for the node's own URL. The node then uses the members that it has stored, because the
/// log alone may not have them: a node that started again with a shorter list could otherwise elect
/// itself.
///
/// @param peers the members of a new cluster, or this node alone if it joins an existing cluster
/// @param join members of the cluster to join; empty for a new cluster
public record InitialMembers(
    String cluster, NodeId id, SortedMap<NodeId, Address> peers, List<Address> join) {

  /// The flags of the node, and the members that they name. The methods throw a [ClusterException]
  /// if a flag is wrong, or if no member answers.
  public interface Flags {
    /// The cluster that the flags describe, as a new one.
    InitialMembers listed();

    /// Whether they have `--initial-cluster-state existing`.
    boolean isExisting();

    boolean rejoins();

    /// The addresses of the other listed members.
    List<Address> others();

    /// The first URL of this node for other members, as a message names it.
    String ownUrl();

    boolean isOwn(Address address);

    /// The members by any of the [#others]. It waits some time for them.
    Members askOthers();

    /// The members by one node, which gets a single attempt.
    Members ask(Address other);
  }

  /// @param owner as [NodeDirectory#owner] gives it
  /// @param stored the result of an earlier start; null if there is none
  /// @throws ClusterException if the flags contradict the directory, or if the cluster to join does
  ///   not know this node
  public static InitialMembers choose(
      DataDirectory.@Nullable Identity owner,
      @Nullable InitialMembers stored,
      Flags flags,
      String directory) {
    if (owner == null) {
      return flags.isExisting() ? ofExistingCluster(flags) : ofNewCluster(flags);
    }
    // A restore gives the data another cluster than the stored one.
    if (stored != null && stored.cluster.equals(owner.cluster())) {
      return stored;
    }
    // As in etcd, the data decide about the cluster, and not the token or the state.
    InitialMembers listed = flags.listed();
    if (!owner.node().equals(listed.id)) {
      throw ClusterException.local(
          "%s belongs to node %s, and --name is %s".formatted(directory, owner.node(), listed.id),
          "correct --name or --data-dir");
    }
    return new InitialMembers(owner.cluster(), listed.id, listed.peers, List.of());
  }

  /// Asks the other members for the cluster and for the id that it has given to this node.
  private static InitialMembers ofExistingCluster(Flags flags) {
    if (flags.others().isEmpty()) {
      throw ClusterException.usage(
          "--initial-cluster names no other member",
          "add one, or leave out --initial-cluster-state existing");
    }
    InitialMembers found = joining(flags.askOthers(), flags);
    if (found == null) {
      throw ClusterException.denied(
          "the cluster has no member with the URL " + flags.ownUrl(),
          "add it with 'etcdctl member add NAME --peer-urls=" + flags.ownUrl() + "'");
    }
    return found;
  }

  /// A node that may rejoin takes the cluster's name and its id from a running member. After a
  /// restore, they may differ from those in the flags. No member has to answer, because the cluster
  /// may be new.
  private static InitialMembers ofNewCluster(Flags flags) {
    InitialMembers listed = flags.listed();
    for (Address other : flags.rejoins() ? flags.others() : List.<Address>of()) {
      try {
        InitialMembers known = joining(flags.ask(other), flags);
        if (known != null) {
          return known.cluster.equals(listed.cluster) && known.id.equals(listed.id)
              ? listed
              : known;
        }
      } catch (ClusterException e) {
        // The next member may answer.
      }
    }
    return listed;
  }

  /// Null if no member has one of this node's URLs.
  private static @Nullable InitialMembers joining(Members members, Flags flags) {
    try {
      for (Members.Member member : members.members()) {
        Address address = member.address() == null ? null : Address.parse(member.address());
        if (address != null && flags.isOwn(address)) {
          NodeId id = new NodeId(member.id());
          TreeMap<NodeId, Address> self = new TreeMap<>();
          self.put(id, address);
          return new InitialMembers(members.cluster(), id, self, flags.others());
        }
      }
    } catch (IllegalArgumentException e) {
      throw ClusterException.local(
          "a node of --initial-cluster lists a wrong member: " + e.getMessage(),
          "check that all its URLs are those of raftctl nodes");
    }
    return null;
  }
}
