package io.raftctl.lab.page.explanation;

import static io.raftctl.lab.page.explanation.Texts.say;

import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.quorum.Voters;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// The role of a node, the time until it acts, its vote and its log. `card.js` says the same.
final class AboutNode {
  private AboutNode() {}

  static Explanation of(NodeId id, ClusterSummary cluster, long atMicros) {
    NodeState node = cluster.state(id);
    Obstacle obstacle = node.obstacle();
    String state = stateName(node);
    List<Sentence> sentences = new ArrayList<>();
    sentences.add(
        node.answers()
            ? role(id, node, cluster, atMicros)
            : say("node." + (node.isSilentFor(Obstacle.NETWORK) ? "network" : state)));
    if (node.answers() && obstacle != null) {
      sentences.add(say("cluster." + obstacle.word(), Map.of("nodes", List.of(id))));
    }
    NodeId vote = node.election().vote();
    if (node.answers() && vote != null) {
      String name = vote.equals(id) ? "node.voted.itself" : "node.voted";
      sentences.add(say(name, Map.of("term", node.term(), "vote", vote)));
    }
    // The log is unknown if the node has not answered since the first event.
    if (node.unrecorded()) {
      sentences.add(say("log.unrecorded"));
    } else if (node.answers() || node.log().last() > 0) {
      String known = node.log().commit() == 0 ? "log" : "log.committed";
      sentences.add(
          say(
              node.log().last() == 0 ? "log.empty" : isDown(node) ? "log.down" : known,
              Map.of(
                  "last",
                  node.log().last(),
                  "commit",
                  node.log().commit(),
                  "applied",
                  node.log().applied())));
    }
    if (node.answers() && !node.unrecorded()) {
      sentences.addAll(peers(node));
    }
    Map<String, ?> title = Map.of("node", id, "state", state, "term", node.term());
    return new Explanation(say(node.answers() ? "node.term" : "node", title).text(), sentences);
  }

  /// Whether the process is known to have ended.
  static boolean isDown(NodeState node) {
    return !node.process().up()
        && !node.isSilentFor(Obstacle.NETWORK)
        && !node.isSilentFor(Obstacle.UNKNOWN);
  }

  private static String stateName(NodeState node) {
    if (node.process().up()) {
      return node.answers() ? node.role().text() : "paused";
    }
    return isDown(node) ? "down" : node.isSilentFor(Obstacle.NETWORK) ? "not reached" : "unknown";
  }

  /// A sentence for each group of followers for which a leader has the same indexes.
  private static List<Sentence> peers(NodeState leader) {
    Map<Map<String, Long>, List<NodeId>> groups = new LinkedHashMap<>();
    for (NodeState.Peer peer : leader.peers()) {
      Map<String, Long> indexes = Map.of("next", peer.nextIndex(), "match", peer.matchIndex());
      groups.computeIfAbsent(indexes, _ -> new ArrayList<>()).add(peer.node());
    }
    List<Sentence> sentences = new ArrayList<>();
    groups.forEach((indexes, nodes) -> {
      Map<String, Object> values = new TreeMap<>(indexes);
      values.put("nodes", nodes);
      sentences.add(say("node.peers", values));
    });
    return sentences;
  }

  private static Sentence role(NodeId id, NodeState node, ClusterSummary cluster, long atMicros) {
    NodeRole role = node.role();
    // An unknown leader may have other members than the known logs, so the node's own vote counts.
    boolean votes =
        cluster.members().votes(id) || (!cluster.isCertainOfLeader() && node.members().votes(id));
    if (role == NodeRole.LEARNER || (!votes && cluster.members().learners().contains(id))) {
      return say(votes ? "node.promoted" : "node.learner");
    }
    if (!votes) {
      return say("node.removed");
    }
    if (node.leads() && !cluster.isCertainOfLeader()) {
      return say("node.uncertain");
    }
    NodeId leader = node.election().leader();
    String name;
    if (node.leads()) {
      name = id.equals(cluster.leader()) ? "leader" : "stale";
    } else if (role.campaigns()) {
      name = node.members().joint() ? "candidate.joint" : "candidate";
    } else {
      name = leader == null ? "waiting" : "follower";
    }
    long due = node.unrecorded() ? 0 : node.timeout().dueMicros();
    String left = Texts.duration(Math.max(0, due - atMicros));
    String known = leader == null ? "" : leader.toString();
    return say(
        "node." + name + (due > 0 ? ".due" : ""),
        Map.of(
            "votes", node.election().votes(), "need", needed(node), "leader", known, "left", left));
  }

  /// The number of votes that a candidate needs. A pre-candidate with an empty log first waits some
  /// time for all voters.
  private static int needed(NodeState node) {
    Set<NodeId> voters = node.members().voters();
    return node.role() == NodeRole.PRE_CANDIDATE && node.log().last() == 0
        ? voters.size()
        : Voters.majorityOf(voters);
  }
}
