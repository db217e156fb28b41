package io.raftctl.lab.linearizability.search;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Finds out early that an order cannot be completed: no remaining operation can lead to the state
/// that a later answer needs. Without this, the search would try every order of twelve concurrent
/// appends, although a later read shows the only possible order.
///
/// It checks only the next few answers. The later an answer is, the more operations can precede it,
/// so checking it seldom finds a dead end. For a queue, it also checks the next remaining answer
/// with the same value as the operation that was chosen last.
///
/// @param <S> the states of the object
final class DeadEnds<S> {
  private static final int ANSWERS = 8;

  private final Model<S> model;
  private final OperationTimeline timeline;

  /// The answered operations that need a certain state.
  private final int[] demanding;

  private final Map<Object, List<Integer>> byItem = new HashMap<>();

  DeadEnds(Model<S> model, OperationTimeline timeline) {
    this.model = model;
    this.timeline = timeline;
    this.demanding =
        IntStream.range(0, timeline.answered())
            .filter(i -> model.needsState(timeline.operation(i)))
            .toArray();
    for (int i : demanding) {
      Object item = model.item(timeline.operation(i));
      if (item != null) {
        byItem.computeIfAbsent(item, it -> new ArrayList<>()).add(i);
      }
    }
  }

  /// Whether some remaining answer can no longer be explained.
  boolean isDeadEnd(Order<S> order) {
    int last = order.lastTaken();
    Object item = last < 0 ? null : model.item(timeline.operation(last));
    for (int i : item == null ? List.<Integer>of() : byItem.getOrDefault(item, List.of())) {
      if (!order.holds(i)) {
        if (!canBeExplained(order, i)) {
          return true;
        }
        break;
      }
    }
    int place = Arrays.binarySearch(demanding, order.firstMissing());
    int seen = 0;
    for (int i = place < 0 ? -place - 1 : place; i < demanding.length && seen < ANSWERS; i++) {
      if (!order.holds(demanding[i])) {
        seen++;
        if (!canBeExplained(order, demanding[i])) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean canBeExplained(Order<S> order, int later) {
    return model.needs(order.state(), timeline.operation(later)).stream()
        .allMatch(need -> isMet(order, later, need));
  }

  private boolean isMet(Order<S> order, int later, Predicate<Operation> need) {
    int end = timeline.end(later);
    for (int i = order.firstMissing();
        i < timeline.answered() && timeline.call(i) < end;
        i = order.missingFrom(i + 1)) {
      if (i != later && need.test(timeline.operation(i))) {
        return true;
      }
    }
    for (int i : order.unseen()) {
      if (need.test(timeline.operation(i))) {
        return true;
      }
    }
    for (int i = timeline.answered(); i < timeline.size() && timeline.call(i) < end; i++) {
      if (!order.holds(i) && need.test(timeline.operation(i))) {
        return true;
      }
    }
    return false;
  }
}
