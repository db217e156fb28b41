package io.raftctl.api.status;

import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;

/// Decides whether all nodes have applied the log that the leader held at the first look.
///
/// Clients may write all the time, so the logs need never be equal. The log of a leader holds all
/// entries that were committed before (§5.4.3). A new leader therefore sets a new goal: the length
/// of its own log.
public final class Convergence {
  private long term;
  private long index;

  /// @param running the nodes that must answer; other nodes that answer must have caught up, too
  /// @return whether all of them have reached the goal under one leader
  public boolean reached(Observation view, Collection<String> running) {
    Optional<NodeReport> leader = view.leader().flatMap(it -> view.node(it.id()));
    if (leader.isEmpty()) {
      return false;
    }
    if (leader.get().term() != term) {
      term = leader.get().term();
      index = leader.get().lastIndex();
    }
    TreeSet<String> nodes = new TreeSet<>(running);
    view.answers().forEach(node -> nodes.add(node.id()));
    return view.caughtUp(nodes, index);
  }

  /// The index of the last entry that all nodes must have applied.
  public long index() {
    return index;
  }

  public long term() {
    return term;
  }
}
