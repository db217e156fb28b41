package io.raftctl.lab.testraft.judge;

import io.raftctl.lab.testraft.wire.Step.Applied;
import java.util.List;
import java.util.TreeMap;

/// Checks the commands that the nodes report as applied (Figure 3, State Machine Safety).
final class AppliedCommands {
  private final TreeMap<Long, Applied> firstByIndex = new TreeMap<>();
  private final TreeMap<String, Applied> lastByNode = new TreeMap<>();

  void applied(Applied step) {
    Applied last = lastByNode.put(step.node(), step);
    // The first index is 1, or 0 if the node applies its dummy entry.
    if (last == null ? step.index() > 1 : step.index() != last.index() + 1) {
      String order = last == null ? "first" : "after index " + last.index();
      String message = "%s applied index %d %s".formatted(step.node(), step.index(), order);
      throw new Finding(Requirement.APPLY_ORDER, step.node(), message)
          .with(last == null ? List.of(step) : List.of(last, step));
    }
    Applied first = firstByIndex.computeIfAbsent(step.index(), _ -> step);
    if (!first.command().equals(step.command())) {
      String message =
          "%s applied another command at index %d than %s had"
              .formatted(step.node(), step.index(), first.node());
      throw new Finding(Requirement.SAME_COMMAND, step.node(), message).with(List.of(first, step));
    }
  }

  /// A restarted node applies its log from the beginning.
  void killed(String node) {
    lastByNode.remove(node);
  }
}
