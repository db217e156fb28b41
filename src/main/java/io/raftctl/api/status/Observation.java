package io.raftctl.api.status;

import io.raftctl.raft.quorum.Voters;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The reports of a cluster's nodes, taken at about the same time, and the conclusions from them.
///
/// @param voters the ids of all nodes that vote, with or without a report
/// @param oldVoters the second set of voters of a joint configuration; otherwise empty
/// @param answers the reports of the members that answered
/// @param unknown the ids of nodes that gave no report but may be running, such as remote nodes. A
///   node in neither `answers` nor `unknown` does not run
public record Observation(
    SortedSet<String> voters,
    List<String> oldVoters,
    List<NodeReport> answers,
    SortedSet<String> unknown) {
  /// The leader of a term.
  public record Leader(String id, long term) {}

  public Observation {
    voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
    oldVoters = List.copyOf(oldVoters);
    answers = List.copyOf(answers);
    unknown = Collections.unmodifiableSortedSet(new TreeSet<>(unknown));
  }

  /// An observation of a cluster whose voters are not changing.
  public Observation(
      SortedSet<String> voters, List<NodeReport> answers, SortedSet<String> unknown) {
    this(voters, List.of(), answers, unknown);
  }

  /// An observation in which nodes without a report do not run.
  public Observation(SortedSet<String> voters, List<NodeReport> answers) {
    this(voters, answers, Collections.emptySortedSet());
  }

  public Optional<NodeReport> node(String id) {
    return answers.stream().filter(node -> node.id().equals(id)).findFirst();
  }

  /// The node that leads and can commit: a majority of the voters, itself included, follows it over
  /// links that are not cut.
  ///
  /// A deposed leader that has not noticed it yet is not the leader. A voter whose state is unknown
  /// counts as a follower, because a leader without a majority steps down by itself.
  public Optional<Leader> leader() {
    return answers.stream()
        .filter(node -> node.leader() != null && connected(node.id(), node.leader()))
        .map(node -> new Leader(Objects.requireNonNull(node.leader()), node.term()))
        .filter(this::leads)
        .max(Comparator.comparingLong(Leader::term));
  }

  private boolean leads(Leader candidate) {
    boolean claims =
        node(candidate.id())
            .map(node -> node.leads() && node.term() == candidate.term())
            .orElse(unknown.contains(candidate.id()));
    return claims && isQuorum(voter -> follows(voter, candidate));
  }

  private boolean follows(String voter, Leader leader) {
    return connected(voter, leader.id())
        && node(voter).map(node -> node.follows(leader)).orElse(unknown.contains(voter));
  }

  /// Whether a majority of the voters answers and is connected with one of them, so that it can
  /// elect that one.
  public boolean majorityIsConnected() {
    return answers.stream()
        .map(NodeReport::id)
        .filter(id -> voters.contains(id) || oldVoters.contains(id))
        .anyMatch(id -> isQuorum(other -> node(other).isPresent() && connected(id, other)));
  }

  /// Whether there is a leader, and all nodes that answer, `running` among them, have applied its
  /// whole log.
  public boolean converged(Collection<String> running) {
    Optional<NodeReport> leader = leader().flatMap(it -> node(it.id()));
    return leader.isPresent()
        && running.stream().allMatch(id -> node(id).isPresent())
        && answers.stream().allMatch(node -> agrees(node, leader.get()));
  }

  /// Whether there is a leader, and all of these nodes are in its term and have applied everything
  /// up to this index.
  public boolean caughtUp(Collection<String> nodes, long index) {
    Optional<Leader> leader = leader();
    return leader.isPresent()
        && nodes.stream()
            .map(this::node)
            .allMatch(it ->
                it.isPresent()
                    && it.get().term() == leader.get().term()
                    && it.get().appliedIndex() >= index);
  }

  private static boolean agrees(NodeReport node, NodeReport leader) {
    return node.term() == leader.term()
        && node.lastIndex() == leader.lastIndex()
        && node.commitIndex() == leader.lastIndex()
        && node.appliedIndex() == leader.lastIndex();
  }

  /// Whether neither node reports a cut link to the other one.
  private boolean connected(String one, String other) {
    return one.equals(other)
        || (node(one).stream().allMatch(it -> it.isLinkedTo(other))
            && node(other).stream().allMatch(it -> it.isLinkedTo(one)));
  }

  private boolean isQuorum(Predicate<String> agrees) {
    return new Voters<>(voters, oldVoters).hasQuorum(agrees);
  }
}
