package io.raftctl.raft.members;

import io.raftctl.raft.NodeId;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// A requested change of the members. It names all voters and learners that the cluster will have.
/// All other members are removed. A removed node can return, but only as a learner.
///
/// @param voters at least one
/// @param learners the learners; none of them may be a voter
/// @param joining the learners that become voters as soon as they have caught up
/// @param addresses new addresses of members; the others keep theirs
public record MembershipChange(
    SortedSet<NodeId> voters,
    SortedSet<NodeId> learners,
    SortedSet<NodeId> joining,
    SortedMap<NodeId, String> addresses) {
  public MembershipChange {
    voters = new TreeSet<>(voters);
    learners = new TreeSet<>(learners);
    joining = new TreeSet<>(joining);
    addresses = new TreeMap<>(addresses);
  }

  /// Turns a learner that has caught up into a voter.
  public static MembershipChange promotion(Configuration before, NodeId learner) {
    TreeSet<NodeId> voters = new TreeSet<>(before.voters());
    voters.add(learner);
    return new MembershipChange(
        voters,
        without(before.learners(), learner),
        without(before.joining(), learner),
        new TreeMap<>());
  }

  /// Removes a learner.
  public static MembershipChange learnerRemoval(Configuration before, NodeId learner) {
    return new MembershipChange(
        before.voters(),
        without(before.learners(), learner),
        without(before.joining(), learner),
        new TreeMap<>());
  }

  private static SortedSet<NodeId> without(SortedSet<NodeId> nodes, NodeId node) {
    TreeSet<NodeId> others = new TreeSet<>(nodes);
    others.remove(node);
    return others;
  }

  /// Whether the voters differ by one node at most.
  static boolean single(Configuration before, SortedSet<NodeId> voters) {
    TreeSet<NodeId> differing = new TreeSet<>(voters);
    differing.removeAll(before.voters());
    before.voters().stream().filter(node -> !voters.contains(node)).forEach(differing::add);
    return differing.size() <= 1;
  }

  /// The refusal of a node that returns with its old id and another data directory.
  public static String refusalAfterLostDisk(NodeId node) {
    return "node " + node + " has lost its data directory, which contained its votes";
  }

  /// The refusal of a removed node. The removed node itself reports the same reason.
  public static String refusalOfRemoved(NodeId node) {
    return "node " + node + " was removed";
  }

  /// The configuration that begins this change. If the voters differ by one node at most, it is
  /// also the final one, because the two majorities overlap (thesis §4.1). Otherwise it is joint
  /// (§6).
  ///
  /// @throws IllegalArgumentException if the change is invalid, with the reason in one line
  public Configuration from(Configuration before) {
    if (before.joint()) {
      throw new IllegalArgumentException("another change is in progress");
    }
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("a cluster needs at least one voter");
    }
    for (NodeId node : before.removed()) {
      if (voters.contains(node)) {
        throw new IllegalArgumentException(refusalOfRemoved(node) + "; add it as a learner first");
      }
    }
    for (NodeId node : learners) {
      if (voters.contains(node)) {
        throw new IllegalArgumentException(
            "node " + node + " cannot be both a voter and a learner");
      }
      if (before.votes(node)) {
        throw new IllegalArgumentException(
            "node "
                + node
                + " is a voter and cannot become a learner; remove it, and add it again");
      }
    }
    if (!learners.containsAll(joining)) {
      throw new IllegalArgumentException("only learners can be promoted");
    }
    TreeSet<NodeId> removed = new TreeSet<>(before.removed());
    TreeMap<NodeId, Long> rejoins = new TreeMap<>(before.rejoins());
    for (NodeId node : learners) {
      if (removed.remove(node)) {
        rejoins.merge(node, 1L, Long::sum);
      }
    }
    before.learners().stream()
        .filter(node -> !voters.contains(node) && !learners.contains(node))
        .forEach(removed::add);
    SortedMap<NodeId, String> allAddresses = new TreeMap<>(before.addresses());
    allAddresses.putAll(addresses);
    Configuration joint =
        new Configuration(
            voters,
            before.voters(),
            learners,
            removed,
            joining,
            Configuration.without(allAddresses, removed),
            Configuration.without(before.incarnations(), removed),
            before.formats(),
            before.identity(),
            rejoins,
            before.openings());
    return single(before, voters) ? joint.afterJoint() : joint;
  }
}
