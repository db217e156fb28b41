package io.raftctl.lab.page.explanation;

import static java.util.stream.Collectors.joining;

import io.raftctl.node.events.NodeState;
import io.raftctl.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// The links that are cut, in the words of `partition` and `cut`: `1 2 | 3 4 5`, or `1 > 2` for one
/// direction.
final class CutLinks {
  private record CutLink(NodeId from, NodeId to) {}

  private CutLinks() {}

  /// Whether messages pass in both directions.
  static boolean linked(NodeId one, NodeId other, Map<NodeId, NodeState> all) {
    return !cut(one, other, all) && !cut(other, one, all);
  }

  private static boolean cut(NodeId from, NodeId to, Map<NodeId, NodeState> all) {
    return all.getOrDefault(from, NodeState.NEW).links().cut().contains(to);
  }

  /// The text for all links; empty if none is cut.
  static String of(NavigableMap<NodeId, NodeState> all) {
    List<CutLink> links = new ArrayList<>();
    all.forEach((from, node) ->
        node.links().cut().stream()
            .filter(all::containsKey)
            .forEach(to -> links.add(new CutLink(from, to))));
    List<Set<NodeId>> sides = sides(all);
    Predicate<CutLink> isInside =
        it -> sides.stream().anyMatch(side -> side.contains(it.from()) && side.contains(it.to()));
    boolean partition =
        links.stream().allMatch(it -> cut(it.to(), it.from(), all) && !isInside.test(it));
    if (sides.size() > 1 && partition) {
      return sides.stream()
          .map(side -> side.stream().map(NodeId::value).collect(joining(" ")))
          .collect(joining(" | "));
    }
    return links.stream()
        .filter(it -> !cut(it.to(), it.from(), all) || it.from().compareTo(it.to()) < 0)
        .map(it -> it.from() + (cut(it.to(), it.from(), all) ? " | " : " > ") + it.to())
        .collect(joining(", "));
  }

  /// Groups of nodes that are connected by links, directly or through others.
  private static List<Set<NodeId>> sides(NavigableMap<NodeId, NodeState> all) {
    List<Set<NodeId>> sides = new ArrayList<>();
    TreeSet<NodeId> left = new TreeSet<>(all.keySet());
    while (!left.isEmpty()) {
      List<NodeId> side = new ArrayList<>(List.of(left.removeFirst()));
      for (int next = 0; next < side.size(); next++) {
        NodeId node = side.get(next);
        List<NodeId> found = left.stream().filter(it -> linked(node, it, all)).toList();
        left.removeAll(found);
        side.addAll(found);
      }
      sides.add(new TreeSet<>(side));
    }
    return sides;
  }
}
