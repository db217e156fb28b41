package io.raftctl.lab.simulation;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// A simulated cluster at one moment, read from the machines and their cores instead of the events.
/// It counts majorities by itself, so that it shares no mistake with the code under test.
///
/// @param events the number of events up to this moment
/// @param cores the state of each node after its last turn
/// @param committed the committed entries, in their order
record TrueMoment(
    long atMicros,
    int events,
    Map<NodeId, Core> cores,
    Set<NodeId> running,
    Set<NodeId> paused,
    Set<String> cutLinks,
    List<EntryId> committed) {
  /// @param confirms whether the node would store and confirm a new entry
  /// @param accepts whether it would take a write as a leader
  record Core(
      NodeRole role,
      long term,
      NodeId leader,
      NodeId vote,
      Configuration members,
      List<EntryId> termStarts,
      EntryId lastEntry,
      long commit,
      boolean confirms,
      boolean accepts) {
    long last() {
      return lastEntry.index();
    }

    /// 0 if the log does not have that entry.
    long termAt(long index) {
      long found = 0;
      for (EntryId start : termStarts) {
        found = start.index() <= index ? start.term() : found;
      }
      return index <= last() ? found : 0;
    }

    boolean has(EntryId entry) {
      return termAt(entry.index()) == entry.term();
    }
  }

  static boolean isQuorum(Configuration members, Predicate<NodeId> agrees) {
    return isMajority(members.voters(), agrees)
        && (members.outgoing().isEmpty() || isMajority(members.outgoing(), agrees));
  }

  private static boolean isMajority(Set<NodeId> voters, Predicate<NodeId> agrees) {
    return 2 * voters.stream().filter(agrees).count() > voters.size();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    new TreeMap<>(cores).forEach((id, core) -> text.append(id + ": " + core + "\n"));
    return text
        + "running %s, paused %s, cut %s, committed %d"
            .formatted(running, paused, cutLinks, committed.size());
  }

  boolean answers(NodeId node) {
    return running.contains(node) && !paused.contains(node);
  }

  boolean areConnected(NodeId one, NodeId other) {
    return answers(one)
        && answers(other)
        && !cutLinks.contains(one + ">" + other)
        && !cutLinks.contains(other + ">" + one);
  }

  boolean isCommitted(EntryId entry) {
    return entry.index() <= committed.size()
        && committed.get((int) entry.index() - 1).equals(entry);
  }

  boolean leads(NodeId node) {
    return answers(node) && cores.get(node).role() == NodeRole.LEADER;
  }

  /// Whether the node leads, and a quorum would confirm its next entry.
  boolean canCommit(NodeId leader) {
    return leads(leader)
        && reachesQuorum(leader, it -> cores.get(it).term() <= cores.get(leader).term());
  }

  /// The same, and that quorum already knows it as its leader.
  boolean isFollowed(NodeId leader) {
    return canCommit(leader)
        && reachesQuorum(
            leader,
            it ->
                leader.equals(cores.get(it).leader())
                    && cores.get(it).term() == cores.get(leader).term());
  }

  /// Whether writes go on after these nodes have failed, with the same leader or with another.
  boolean survives(Set<NodeId> failed) {
    return cores.keySet().stream()
        .filter(node -> !failed.contains(node) && cores.get(node).members().votes(node))
        .anyMatch(node -> reachesQuorum(node, it -> !failed.contains(it)));
  }

  private boolean reachesQuorum(NodeId node, Predicate<NodeId> counts) {
    return isQuorum(
        cores.get(node).members(),
        it -> areConnected(node, it) && cores.get(it).confirms() && counts.test(it));
  }
}
