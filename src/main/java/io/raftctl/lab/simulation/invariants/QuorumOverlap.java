package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Checks that two successive configurations in a log do not allow separate decisions (§6): each
/// quorum of one shares a node with each quorum of the other.
///
/// It tries every division of the nodes into two parts, and does not rely on calculations with
/// majorities.
final class QuorumOverlap {
  /// The pairs that were checked before.
  private final TreeSet<String> tried = new TreeSet<>();

  /// @throws Violation if one part of the nodes can decide by `before` and the rest by `now`
  void check(Configuration before, Configuration now) {
    String pair = allVoters(before) + " and " + allVoters(now);
    if (tried.add(pair)) {
      Violation.unless(
          !canDecideApart(before, now), "quorums: %s follow each other and can decide apart", pair);
    }
  }

  static boolean canDecideApart(Configuration before, Configuration now) {
    if (allVoters(before).equals(allVoters(now))) {
      return false;
    }
    TreeSet<NodeId> all = new TreeSet<>(before.allVoters());
    all.addAll(now.allVoters());
    List<NodeId> nodes = List.copyOf(all);
    return IntStream.range(0, 1 << nodes.size())
        .anyMatch(part ->
            before.hasQuorum(node -> (part >> nodes.indexOf(node) & 1) == 1)
                && now.hasQuorum(node -> (part >> nodes.indexOf(node) & 1) == 0));
  }

  private static String allVoters(Configuration members) {
    return members.voters() + (members.joint() ? " with " + members.outgoing() : "");
  }
}
