package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.NodeId;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Share;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Checks that the budget of a node is never exceeded, and that it returns to zero.
public final class BudgetUse {
  private final NodeId node;
  private final Budget budget;

  /// The bytes that the budget has granted to clients, counted independently of it.
  private final Map<Share, Long> granted = new EnumMap<>(Share.class);

  public BudgetUse(NodeId node, Budget budget) {
    this.node = node;
    this.budget = budget;
  }

  /// The budget has granted bytes. All shares are checked, because the services take bytes too.
  public void taken(Share share, long bytes) {
    granted.merge(share, bytes, Long::sum);
    for (Share each : Share.values()) {
      long used = Math.max(budget.used(each), granted.getOrDefault(each, 0L));
      Violation.unless(
          used <= budget.limit(each),
          "budget: node %s uses %d bytes for %s, and the limit is %d",
          node,
          used,
          each,
          budget.limit(each));
    }
  }

  public void returned(Share share, long bytes) {
    granted.merge(share, -bytes, Long::sum);
  }

  /// The shares of which bytes are held or awaited, in words; empty if all are back at zero.
  public List<String> inUse() {
    List<String> inUse = new ArrayList<>();
    for (Share share : Share.values()) {
      if (budget.used(share) != 0 || budget.waiting(share) != 0) {
        inUse.add(
            "%d bytes for %s on node %s, with %d waiting"
                .formatted(budget.used(share), share, node, budget.waiting(share)));
      }
    }
    return inUse;
  }
}
