package io.raftctl.lab.torture.nemesis;

import io.raftctl.api.status.Observation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/// Draws the nodes for a fault and its duration from a random source.
public final class TargetNodes {
  private static final int DURATION_MILLIS_MIN = 200;
  private static final int DURATION_MILLIS_MAX = 2000;

  private final Supplier<List<String>> nodes;
  private final Supplier<Observation> view;
  private final Random random;

  /// @param nodes the ids of the nodes that may have faults
  /// @param view observes the cluster
  public TargetNodes(Supplier<List<String>> nodes, Supplier<Observation> view, Random random) {
    this.nodes = nodes;
    this.view = view;
    this.random = random;
  }

  Random random() {
    return random;
  }

  /// Draws a minority, but at least one node. If the leader may have faults, it is drawn with a
  /// probability of at least one half.
  List<String> minority() {
    List<String> order = shuffled();
    boolean wantsLeader = random.nextBoolean();
    int count = 1 + random.nextInt(Math.max(1, (order.size() - 1) / 2));
    String leader = view.get().leader().map(Observation.Leader::id).orElse("");
    if (wantsLeader && order.contains(leader)) {
      Collections.swap(order, 0, order.indexOf(leader));
    }
    return order.subList(0, count);
  }

  List<String> shuffled() {
    List<String> order = new ArrayList<>(nodes.get());
    Collections.shuffle(order, random);
    return order;
  }

  /// Waits for the random duration of a fault.
  void waitRandomTime() throws InterruptedException {
    Thread.sleep(random.nextInt(DURATION_MILLIS_MIN, DURATION_MILLIS_MAX));
  }

  static String names(List<String> nodes) {
    return String.join(" ", nodes);
  }
}
