package io.raftctl.lab.simulation.fault;

import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// A partition, as the list of the links that it cuts.
public record Cut(List<LinkCut> linkCuts) {
  /// The shape of a partition.
  public enum Shape {
    /// Two groups cannot reach each other.
    FULL,
    /// One group gets no messages from the other; the other direction works.
    ONE_WAY,
    /// Two groups cannot reach each other, but both can reach one node that is in neither.
    BRIDGE,
    /// The nodes form a ring. Each node exchanges messages only with its nearest neighbours:
    /// equally many on both sides, and just enough for a majority. So each node reaches a different
    /// majority. With three nodes, the neighbours would be all other nodes; then each node gets
    /// messages only from the previous one.
    RING
  }

  public Cut {
    linkCuts = List.copyOf(linkCuts);
  }

  /// Draws a partition of this shape, or another one if there are too few nodes for it; empty for a
  /// single node.
  public static Cut draw(Shape shape, List<NodeId> nodes, RandomGenerator random) {
    List<NodeId> order = shuffled(nodes, random);
    if (order.size() < 2) {
      return new Cut(List.of());
    }
    return switch (shape) {
      case FULL -> groups(order, true, random);
      case ONE_WAY -> groups(order, false, random);
      case BRIDGE ->
          groups(order.size() < 3 ? order : order.subList(1, order.size()), true, random);
      case RING -> order.size() < 3 ? groups(order, false, random) : ring(order);
    };
  }

  /// Isolates one node from all others.
  public static Cut of(NodeId node, List<NodeId> nodes) {
    List<NodeId> others = nodes.stream().filter(other -> !other.equals(node)).toList();
    return new Cut(
        others.isEmpty() ? List.of() : List.of(new LinkCut(List.of(node), others, true)));
  }

  private static List<NodeId> shuffled(List<NodeId> nodes, RandomGenerator random) {
    List<NodeId> rest = new ArrayList<>(nodes);
    List<NodeId> order = new ArrayList<>();
    while (!rest.isEmpty()) {
      order.add(rest.remove(random.nextInt(rest.size())));
    }
    return order;
  }

  private static Cut groups(List<NodeId> order, boolean bothWays, RandomGenerator random) {
    int size = 1 + random.nextInt(order.size() - 1);
    List<NodeId> left = order.subList(0, size).stream().sorted().toList();
    List<NodeId> right = order.subList(size, order.size()).stream().sorted().toList();
    return new Cut(List.of(new LinkCut(left, right, bothWays)));
  }

  private static Cut ring(List<NodeId> order) {
    int size = order.size();
    int majority = size / 2 + 1;
    int reach = Math.ceilDiv(majority - 1, 2);
    boolean all = 2 * reach >= size - 1;
    List<LinkCut> linkCuts = new ArrayList<>();
    for (int from = 0; from < size; from++) {
      List<NodeId> unreached = new ArrayList<>();
      for (int to = 0; to < size; to++) {
        int ahead = Math.floorMod(to - from, size);
        boolean reached = all ? ahead == 1 : ahead <= reach || size - ahead <= reach;
        if (from != to && !reached) {
          unreached.add(order.get(to));
        }
      }
      if (!unreached.isEmpty()) {
        linkCuts.add(new LinkCut(List.of(order.get(from)), unreached, false));
      }
    }
    return new Cut(linkCuts);
  }
}
