package io.raftctl.lab.page.explanation;

import io.raftctl.health.WriteQuorum;
import io.raftctl.node.events.NodeState;
import io.raftctl.node.events.Obstacle;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which voters are connected, and which of them leads a quorum. The script of the page applies the
/// same rules (`summaryOf` in `quorum.js`) after each event.
///
/// @param all the members, and removed nodes that still run. Nodes that wait to be added are left
///   out
/// @param members the members by the leader's log. Without a leader, by the newest log that can win
///   an election, or else by the newest of all
/// @param leader the leader that a quorum follows, or null
/// @param reach the voters that are connected with the leader, or with the best connected voter
/// @param committed the committed entries so far. A leader may not know yet that they are committed
/// @param silent the voters whose state at this moment is unknown, because a node loses its events
///   when it ends
record ClusterSummary(
    NavigableMap<NodeId, NodeState> all,
    Configuration members,
    @Nullable NodeId leader,
    List<NodeId> reach,
    CommittedLog committed,
    List<NodeId> silent) {

  /// @param mayHaveRun whether a voter without events may have run; if not, it has not started yet
  static ClusterSummary of(
      Map<NodeId, NodeState> nodes, CommittedLog committed, Predicate<NodeId> mayHaveRun) {
    NodeId leader = leader(nodes);
    Configuration members =
        leader == null ? leaderlessMembers(nodes, committed) : state(nodes, leader).members();
    TreeMap<NodeId, NodeState> all = new TreeMap<>(nodes);
    all.entrySet().removeIf(node -> !members.contains(node.getKey()) && !isShown(node.getValue()));

    List<NodeId> voters = List.copyOf(members.allVoters());
    List<NodeId> reach =
        (leader == null ? voters.stream() : Stream.of(leader))
            .map(id -> voters.stream().filter(it -> areJoined(id, it, all)).toList())
            .max(
                Comparator.comparing((List<NodeId> group) -> members.hasQuorum(group::contains))
                    .thenComparingInt(List::size))
            .orElse(List.of());
    // Without a leader, an unknown node may win an election with other members.
    List<NodeId> silent =
        Stream.concat(voters.stream(), leader == null ? nodes.keySet().stream() : Stream.empty())
            .filter(it ->
                nodes.containsKey(it)
                    ? state(nodes, it).isSilentFor(Obstacle.UNKNOWN)
                    : mayHaveRun.test(it))
            .distinct()
            .sorted()
            .toList();
    return new ClusterSummary(all, members, leader, reach, committed, silent);
  }

  /// Whether to show a node that is not a member. It must know the members, and run or be a
  /// learner.
  private static boolean isShown(NodeState node) {
    return knowsMembers(node) && (node.process().up() || node.role() == NodeRole.LEARNER);
  }

  private static boolean knowsMembers(NodeState node) {
    return !node.members().voters().isEmpty();
  }

  private static NodeState state(Map<NodeId, NodeState> all, NodeId id) {
    return all.getOrDefault(id, NodeState.NEW);
  }

  /// Whether both nodes answer, and messages pass between them.
  private static boolean areJoined(NodeId one, NodeId other, Map<NodeId, NodeState> all) {
    return state(all, one).answers()
        && state(all, other).answers()
        && CutLinks.linked(one, other, all);
  }

  private static @Nullable NodeId leader(Map<NodeId, NodeState> all) {
    return all.keySet().stream()
        .filter(id -> state(all, id).leads() && isFollowed(id, all))
        .max(Comparator.comparingLong(id -> state(all, id).term()))
        .orElse(null);
  }

  private static boolean isFollowed(NodeId id, Map<NodeId, NodeState> all) {
    NodeState leader = state(all, id);
    return leader
        .members()
        .hasQuorum(it -> areJoined(id, it, all) && follows(state(all, it), id, leader.term()));
  }

  /// Whether a node is in the leader's term and has no other leader. A follower may just have voted
  /// for it.
  private static boolean follows(NodeState node, NodeId leader, long term) {
    NodeId followed = node.election().leader();
    return node.term() == term
        && (followed == null ? node.role() == NodeRole.FOLLOWER : followed.equals(leader));
  }

  private static Configuration leaderlessMembers(
      Map<NodeId, NodeState> all, CommittedLog committed) {
    Comparator<NodeId> byLog = Comparator.comparing(id -> lastEntry(state(all, id), committed));
    Predicate<NodeId> canWin =
        id ->
            state(all, id)
                .members()
                .hasQuorum(it -> areJoined(id, it, all) && byLog.compare(it, id) <= 0);
    return all.keySet().stream()
        .filter(id -> knowsMembers(state(all, id)))
        .max(Comparator.comparing(canWin::test).thenComparing(byLog))
        .map(id -> state(all, id).members())
        .orElse(Configuration.EMPTY);
  }

  /// The last entry of a node. If only its snapshot has that entry, it is a committed one.
  private static EntryId lastEntry(NodeState node, CommittedLog committed) {
    long last = node.log().last();
    List<EntryId> terms = node.log().termStarts();
    return new EntryId(terms.isEmpty() ? committed.termAt(last) : terms.getLast().term(), last);
  }

  /// The word for the voters in a sentence. They are just nodes if there are no others.
  String noun() {
    return all.keySet().stream().allMatch(members::votes) ? "node" : "voter";
  }

  /// The nodes whose state meets a condition, by id.
  List<NodeId> nodes(Predicate<NodeState> condition) {
    return all.keySet().stream().filter(id -> condition.test(state(id))).toList();
  }

  /// Whether no other node than [#leader] can have a quorum. Unknown voters may follow one.
  boolean isCertainOfLeader() {
    return leader != null || silent.isEmpty();
  }

  boolean isQuorumConnected() {
    return members.hasQuorum(reach::contains);
  }

  /// How many of the connected voters the leader can do without; negative if too few confirm its
  /// entries.
  int spareFollowers() {
    return members.voting().spare(id -> reach.contains(id) && confirms(id));
  }

  private boolean confirms(NodeId id) {
    return !has(id, Obstacle.DISK, Obstacle.VOTE);
  }

  private boolean has(NodeId id, Obstacle one, Obstacle other) {
    Obstacle obstacle = state(id).obstacle();
    return obstacle == one || obstacle == other;
  }

  /// Whether writes do not work although a quorum is connected.
  boolean refusesWrites() {
    boolean canLead =
        leader != null
            ? state(leader).obstacle() == null
            : reach.stream().anyMatch(id -> !has(id, Obstacle.DAMAGE, Obstacle.VOTE));
    return isQuorumConnected()
        && !(canLead && members.hasQuorum(id -> reach.contains(id) && confirmsLeader(id)));
  }

  private boolean confirmsLeader(NodeId id) {
    return confirms(id) && (leader == null || state(id).term() <= state(leader).term());
  }

  /// How many of the connected voters may fail, whichever they are, while the others can still
  /// commit. The next leader may lack an uncommitted change of the members, so its members count
  /// too.
  int spare() {
    NodeId leading = leader;
    if (leading == null) {
      return 0;
    }
    List<NodeId> working =
        all.keySet().stream().filter(id -> areJoined(leading, id, all) && confirms(id)).toList();
    Stream<Configuration> ofSuccessors =
        reach.stream()
            .map(this::state)
            .filter(node -> knowsMembers(node) && node.log().last() >= committed.last())
            .map(NodeState::members);
    return Stream.concat(Stream.of(members), ofSuccessors)
        .distinct()
        .mapToInt(each ->
            WriteQuorum.failureTolerance(
                each.voting(), working, leading, (one, other) -> CutLinks.linked(one, other, all)))
        .min()
        .orElseThrow();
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
