package io.raftctl.raft.quorum;

import java.util.Collection;
import java.util.function.Predicate;

/// The voters of a configuration. A quorum is a majority of them. While they change, it is a
/// majority of the old ones and a majority of the new ones (Raft §6).
///
/// @param current the voters; the new ones if they are changing
/// @param outgoing the old voters if they are changing; otherwise empty
/// @param <T> the id of a node
public record Voters<T>(Collection<T> current, Collection<T> outgoing) {
  /// The size of a majority of one set of voters.
  public static int majorityOf(Collection<?> nodes) {
    return nodes.size() / 2 + 1;
  }

  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  public boolean contains(T node) {
    return current.contains(node) || outgoing.contains(node);
  }

  /// Whether the nodes for which `agrees` holds are a quorum. Without voters there is none.
  public boolean hasQuorum(Predicate<T> agrees) {
    return spare(agrees) >= 0;
  }

  /// How many of the nodes for which `agrees` holds may be left out, whichever they are, so that
  /// the others are still a quorum. Negative if they are none.
  public int spare(Predicate<T> agrees) {
    int spare = spareIn(current, agrees);
    return isJoint() ? Math.min(spare, spareIn(outgoing, agrees)) : spare;
  }

  private int spareIn(Collection<T> nodes, Predicate<T> agrees) {
    // A loop instead of a stream, because a leader calls this with every tick and every answer.
    int count = 0;
    for (T node : nodes) {
      count += agrees.test(node) ? 1 : 0;
    }
    return count - majorityOf(nodes);
  }
}
