package io.raftctl.lab.torture.nemesis;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/// Cuts off a minority of the nodes, in both directions or in one.
///
/// @param nodes the ids of all nodes, also of those that are never cut off
record LinkNemesis(
    RepeatedLinks links,
    Supplier<List<String>> nodes,
    TargetNodes targets,
    Gate gate,
    Random random) {
  Injection partition() throws InterruptedException {
    List<String> those = targets.minority();
    List<String> others = new ArrayList<>(nodes.get());
    others.removeAll(those);
    long before = links.dropped();
    int way = random.nextInt(3);
    String action =
        switch (way) {
          case 0 -> "cut messages from ";
          case 1 -> "cut messages to ";
          default -> "cut off ";
        };
    if (way != 1) {
      gate.pass(() -> links.cut(those, others));
    }
    if (way != 0) {
      gate.pass(() -> links.cut(others, those));
    }
    targets.waitRandomTime();
    long dropped = links.dropped() - before;
    links.heal();
    return new Injection(action + TargetNodes.names(those), dropped);
  }
}
