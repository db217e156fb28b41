package io.raftctl.lab.page.explanation;

import io.raftctl.api.status.NodeReport;
import io.raftctl.api.status.Observation;
import io.raftctl.health.WriteQuorum;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.role.NodeRole;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which voters are connected, and which of them leads a majority.
///
/// The leader is that of [Observation#leader()]. The script of the page applies the same rule
/// (`summaryOf` in `basics.js`) after each event.
///
/// @param all the members, and removed nodes that still run. Nodes that wait to be added are left
///   out
/// @param voters the voters by the newest log, which is the one that would win an election
/// @param leader the leader that a majority follows, or null
/// @param reach the voters that are connected with the leader, or with the best connected voter
/// @param committed the committed entries so far. A leader may not know yet that they are committed
/// @param silent the voters of which no event is known at this moment, because a node loses its
///   events when it ends
record ClusterSummary(
    NavigableMap<NodeId, NodeState> all,
    List<NodeId> voters,
    @Nullable NodeId leader,
    List<NodeId> reach,
    CommittedLog committed,
    List<NodeId> silent) {

  /// @param mayHaveRun whether a voter without events may have run; if not, it has not started yet
  static ClusterSummary of(
      Map<NodeId, NodeState> nodes, CommittedLog committed, Predicate<NodeId> mayHaveRun) {
    List<NodeId> voters =
        nodes.entrySet().stream()
            .filter(node -> !node.getValue().voters().isEmpty())
            .max(
                Comparator.comparing(
                    node -> report(node.getKey(), node.getValue()), NodeReport.NEWEST_LOG_LAST))
            .map(node -> node.getValue().voters())
            .orElse(List.of());
    TreeMap<NodeId, NodeState> all = new TreeMap<>(nodes);
    all.entrySet()
        .removeIf(node -> !voters.contains(node.getKey()) && !isShownWithoutVote(node.getValue()));

    NodeId leader = leader(voters, all);
    List<NodeId> reach =
        leader != null
            ? around(leader, voters, all)
            : voters.stream()
                .map(id -> around(id, voters, all))
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    List<NodeId> silent =
        voters.stream().filter(it -> !all.containsKey(it) && mayHaveRun.test(it)).toList();
    return new ClusterSummary(all, voters, leader, reach, committed, silent);
  }

  /// Whether to show a node that is not a voter. It must know the members, and run or be a learner.
  private static boolean isShownWithoutVote(NodeState node) {
    return !node.voters().isEmpty() && (node.process().up() || node.role() == NodeRole.LEARNER);
  }

  private static NodeState state(Map<NodeId, NodeState> all, NodeId id) {
    return all.getOrDefault(id, NodeState.NEW);
  }

  private static List<NodeId> around(NodeId node, List<NodeId> voters, Map<NodeId, NodeState> all) {
    return voters.stream()
        .filter(it -> state(all, node).answers() && state(all, it).answers())
        .filter(it -> CutLinks.linked(node, it, all))
        .toList();
  }

  private static @Nullable NodeId leader(List<NodeId> voters, Map<NodeId, NodeState> all) {
    TreeSet<String> ids = new TreeSet<>();
    voters.forEach(voter -> ids.add(voter.value()));
    List<NodeReport> reports =
        all.entrySet().stream()
            .filter(node -> node.getValue().answers())
            .map(node -> report(node.getKey(), node.getValue()))
            .toList();
    return new Observation(ids, reports)
        .leader()
        .map(leader -> new NodeId(leader.id()))
        .orElse(null);
  }

  private static NodeReport report(NodeId id, NodeState node) {
    TreeSet<String> cutLinks = new TreeSet<>();
    node.links().cut().forEach(to -> cutLinks.add(id + ">" + to));
    return new NodeReport(
        id.value(),
        node.role(),
        node.term(),
        node.election().leader() == null ? null : node.election().leader().value(),
        node.log().commit(),
        node.log().applied(),
        node.log().last(),
        node.log().termStarts().isEmpty() ? 0 : node.log().termStarts().getLast().term(),
        false,
        cutLinks,
        NodeReport.Details.NONE);
  }

  /// The size of a majority.
  int need() {
    return voters.size() / 2 + 1;
  }

  /// The nodes whose state meets a condition, by id.
  List<NodeId> nodes(Predicate<NodeState> condition) {
    return all.keySet().stream().filter(id -> condition.test(state(id))).toList();
  }

  /// The number of connected voters that confirm entries, so that the leader can commit them.
  int confirming() {
    return (int) reach.stream().filter(id -> !has(id, Obstacle.DISK, Obstacle.VOTE)).count();
  }

  private boolean has(NodeId id, Obstacle one, Obstacle other) {
    Obstacle obstacle = state(id).obstacle();
    return obstacle == one || obstacle == other;
  }

  /// Whether writes do not work although a majority is connected. The script of the page applies
  /// the same rule.
  boolean refusesWrites() {
    boolean canLead =
        leader != null
            ? state(leader).obstacle() == null
            : reach.stream().anyMatch(id -> !has(id, Obstacle.DAMAGE, Obstacle.VOTE));
    return reach.size() >= need() && (confirming() < need() || !canLead);
  }

  /// How many of the connected voters may fail, whichever they are, while the others can still
  /// commit. The script of the page counts in the same way (`spareVoters` in `basics.js`).
  int spare() {
    List<Long> successors =
        reach.stream()
            .filter(id -> !id.equals(leader))
            .map(id ->
                around(id, voters, all).stream().filter(other -> !other.equals(leader)).count())
            .toList();
    return WriteQuorum.failureTolerance(confirming(), need(), successors);
  }

  /// The commit index of a node. For the leader it is the highest one so far, because its log has
  /// all committed entries.
  long commit(NodeId id) {
    return id.equals(leader) ? committed.last() : state(id).log().commit();
  }

  /// The nodes whose logs at this moment are unknown.
  List<NodeId> unrecorded() {
    TreeSet<NodeId> nodes = new TreeSet<>(silent());
    nodes.addAll(nodes(NodeState::unrecorded));
    return List.copyOf(nodes);
  }

  /// The state of a node. An unknown node has the state of a node that has never run.
  NodeState state(NodeId id) {
    return state(all, id);
  }
}
