package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.quorum.Voters;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Which nodes are connected, whether writes work, and why: the headline of the page.
final class AboutCluster {
  private AboutCluster() {}

  static Explanation of(ClusterSummary cluster) {
    if (cluster.members().voters().isEmpty()) {
      return new Explanation(say("nothing").text(), List.of()); // No node knows the members yet.
    }
    Sentence headline = cluster.silent().isEmpty() ? headline(cluster) : unrecorded(cluster);
    // The page prints text between asterisks in bold.
    return new Explanation(headline.text().replace("*", ""), reasons(cluster));
  }

  /// The headline if the events of some voters are missing. They may be connected or not.
  private static Sentence unrecorded(ClusterSummary cluster) {
    boolean works = cluster.leader() != null && !cluster.refusesWrites();
    String name = works ? "headline.unrecorded.works" : "headline.unrecorded";
    return say(name, Map.of("nodes", cluster.silent()));
  }

  private static Sentence headline(ClusterSummary cluster) {
    int all = cluster.members().allVoters().size();
    int held = cluster.reach().size();
    int spare = cluster.spare();
    String few;
    if (all < 2) {
      few = "one";
    } else if (held == all) {
      few = all > 2 ? "all" : "both";
    } else {
      few = held < 2 ? "none" : cluster.isQuorumConnected() ? "most" : "few";
    }
    String name;
    if (cluster.refusesWrites()) {
      name = "refused";
    } else if (!cluster.isQuorumConnected()) {
      name = cluster.members().joint() ? "lost.joint" : all < 2 ? "down" : "lost";
    } else if (cluster.leader() == null) {
      name = "election";
    } else if (spare > 0) {
      name = "spare";
    } else if (cluster.spareFollowers() > 0) {
      name = "leader"; // The leader can lose a follower, but no follower can replace the leader.
    } else {
      name = all < 2 ? "works" : "last";
    }
    int need = Voters.majorityOf(cluster.members().voters());
    Map<String, Object> values =
        new TreeMap<>(
            Map.of("all", all, "held", held, "noun", cluster.noun(), "need", need, "spare", spare));
    values.put("connected", Texts.phrase("connected." + few, values));
    return say("headline." + name, values);
  }

  /// The leader or why there is none, the faults, and former leaders.
  private static List<Sentence> reasons(ClusterSummary cluster) {
    List<Sentence> reasons = new ArrayList<>();
    if (cluster.leader() != null) {
      reasons.add(leader(cluster, cluster.leader()));
    } else if (cluster.silent().isEmpty() && !cluster.refusesWrites()) {
      reasons.add(election(cluster));
    }
    Configuration members = cluster.members();
    if (members.joint()) {
      reasons.add(say("cluster.joint", Map.of("old", members.outgoing(), "new", members.voters())));
    }
    for (Obstacle obstacle : EnumSet.range(Obstacle.DISK, Obstacle.NETWORK)) {
      addFault(reasons, obstacle.word(), cluster.nodes(it -> has(obstacle, it)));
    }
    addFault(reasons, "down", cluster.nodes(AboutNode::isDown));
    addFault(reasons, "paused", cluster.nodes(it -> it.process().up() && it.process().paused()));
    String cut = CutLinks.of(cluster.all());
    if (!cut.isEmpty()) {
      reasons.add(say("cut", Map.of("links", cut)));
    }
    for (NodeId node : cluster.nodes(it -> it.leads() && it.answers())) {
      if (!node.equals(cluster.leader()) && cluster.isCertainOfLeader()) {
        reasons.add(say("cluster.stale", Map.of("node", node, "term", cluster.state(node).term())));
      }
    }
    return reasons;
  }

  private static void addFault(List<Sentence> reasons, String fault, List<NodeId> nodes) {
    if (!nodes.isEmpty()) {
      reasons.add(say("cluster." + fault, Map.of("nodes", nodes)));
    }
  }

  /// Whether a node has this obstacle now. A node that does not answer had its last one before.
  private static boolean has(Obstacle obstacle, NodeState node) {
    return node.obstacle() == obstacle && node.answers() == (obstacle != Obstacle.NETWORK);
  }

  private static Sentence leader(ClusterSummary cluster, NodeId leader) {
    NodeState state = cluster.state(leader);
    if (state.unrecorded()) {
      return say("cluster.unrecorded", Map.of("node", leader, "term", state.term()));
    }
    long commit = cluster.committed().last();
    long count = state.log().last() - commit;
    if (count <= 0) {
      return say("cluster.done", Map.of("node", leader, "term", state.term()));
    }
    if (state.termAt(commit + 1) < state.term()) { // An earlier leader may have committed it.
      return say("cluster.begun", Map.of("node", leader, "term", state.term()));
    }
    String entries = Texts.upper(Texts.range(commit + 1, state.log().last()));
    return say(
        "cluster.open",
        Map.of("node", leader, "term", state.term(), "entries", entries, "count", count));
  }

  /// Why there is no leader: no majority is connected, candidates ask for votes, or no election
  /// timeout has ended yet.
  private static Sentence election(ClusterSummary cluster) {
    NodeId next =
        cluster.reach().stream()
            .filter(it -> !cluster.state(it).leads())
            .filter(it -> cluster.state(it).timeout().dueMicros() > 0)
            .min(Comparator.comparingLong(it -> cluster.state(it).timeout().dueMicros()))
            .orElse(null);
    if (!cluster.isQuorumConnected()) {
      return say("cluster.lost");
    }
    List<NodeId> asking =
        cluster.reach().stream().filter(it -> cluster.state(it).role().campaigns()).toList();
    if (!asking.isEmpty()) {
      return say("cluster.asking", Map.of("nodes", asking));
    }
    return next == null || !cluster.unrecorded().isEmpty()
        ? say("cluster.waiting")
        : say("cluster.election", Map.of("node", next));
  }
}
