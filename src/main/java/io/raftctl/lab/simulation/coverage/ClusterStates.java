package io.raftctl.lab.simulation.coverage;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.role.NodeRole;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Counts the different states of a whole cluster. A state leaves out the identity of the nodes,
/// and all numbers except their order.
///
/// Nodes that are down all have the same state. A running node is compared only with other running
/// nodes. Its state consists of:
/// - its role
/// - how many terms it is behind the latest one, up to a limit
/// - whether its last entry is that of the most up-to-date log, another one of the same term, or
///   one of an older term
/// - whether it has committed its whole log
/// - whether its commit index is the highest one
/// - whether entries are damaged
public final class ClusterStates {
  private static final int TERMS_BEHIND_MAX = 2;

  /// The state of a running node.
  private record Seen(NodeRole role, long term, EntryId last, long commitIndex, boolean damaged) {}

  private final int nodes;
  private final Coverage coverage;
  private final SortedMap<NodeId, Seen> running = new TreeMap<>();

  /// @param nodes the number of all nodes, running or not
  public ClusterStates(int nodes, Coverage coverage) {
    this.nodes = nodes;
    this.coverage = coverage;
  }

  /// Records the state of a node after a turn.
  public void turned(Raft raft) {
    Seen now =
        new Seen(raft.role(), raft.term(), raft.last(), raft.commitIndex(), raft.isDamaged());
    if (!now.equals(running.put(raft.id(), now))) {
      count();
    }
  }

  /// Records that a node is down.
  public void ended(NodeId node) {
    if (running.remove(node) != null) {
      count();
    }
  }

  private void count() {
    long termMax = 0;
    long commitMax = 0;
    int leaders = 0;
    EntryId best = EntryId.NONE;
    for (Seen seen : running.values()) {
      leaders += seen.role == NodeRole.LEADER ? 1 : 0;
      termMax = Math.max(termMax, seen.term);
      commitMax = Math.max(commitMax, seen.commitIndex);
      best = best.compareTo(seen.last) < 0 ? seen.last : best;
    }
    coverage.reach(Mark.ALL_DOWN, running.isEmpty() ? 1 : 0);
    coverage.reach(Mark.TWO_LEADERS, leaders > 1 ? 1 : 0);

    // The generator spreads a summary over all bits. The sum ignores the order of the nodes.
    long hash = nodes;
    for (Seen seen : running.values()) {
      hash += new SplittableRandom(summaryOf(seen, termMax, commitMax, best)).nextLong();
    }
    coverage.state(hash);
  }

  @SuppressWarnings("EnumOrdinal") // The number is never stored.
  private static long summaryOf(Seen seen, long termMax, long commitMax, EntryId best) {
    long bits = seen.role.ordinal();
    bits = 4 * bits + Math.min(TERMS_BEHIND_MAX, termMax - seen.term);
    bits = 4 * bits + (seen.last.equals(best) ? 0 : seen.last.term() == best.term() ? 1 : 2);
    bits = 2 * bits + (seen.commitIndex == seen.last.index() ? 0 : 1);
    bits = 2 * bits + (seen.commitIndex == commitMax ? 0 : 1);
    return 2 * bits + (seen.damaged ? 1 : 0);
  }
}
