package io.raftctl.lab.simulation.fault;

import io.raftctl.raft.NodeId;
import io.raftctl.transport.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Cuts the links from some nodes to others.
///
/// @param bothWays whether the other direction is cut too
public record LinkCut(List<NodeId> from, List<NodeId> to, boolean bothWays) {
  public LinkCut {
    from = List.copyOf(from);
    to = List.copyOf(to);
  }

  /// The directions that are cut.
  public List<Link> links() {
    List<Link> links = new ArrayList<>();
    for (NodeId one : from) {
      for (NodeId other : to) {
        links.add(new Link(one, other));
        if (bothWays) {
          links.add(new Link(other, one));
        }
      }
    }
    return links;
  }

  /// The form in scripts: `1 2 > 3`, or `1 2 | 3` for both directions.
  @Override
  public String toString() {
    return words(from) + (bothWays ? " | " : " > ") + words(to);
  }

  private static String words(List<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).collect(Collectors.joining(" "));
  }
}
