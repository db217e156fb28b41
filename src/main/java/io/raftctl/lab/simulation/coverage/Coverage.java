package io.raftctl.lab.simulation.coverage;

import io.raftctl.raft.role.NodeRole;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Counts what a set of seeds has reached. Owned by the thread that runs them.
public final class Coverage {
  /// The results of steps by role and by the name of the input's type.
  private final Map<NodeRole, SortedMap<String, Set<StepResult>>> pairs =
      new EnumMap<>(NodeRole.class);

  /// The number of times that each mark was reached.
  private final Map<Mark, Long> counts = new EnumMap<>(Mark.class);

  /// The hashes of the cluster's states.
  private final Set<Long> states = new TreeSet<>();

  public void reach(Mark mark) {
    reach(mark, 1);
  }

  public void reach(Mark mark, long times) {
    if (times > 0) {
      counts.merge(mark, times, Long::sum);
    }
  }

  /// The number of times that the mark was reached.
  public long count(Mark mark) {
    return counts.getOrDefault(mark, 0L);
  }

  /// Counts a step of the core.
  ///
  /// @param input the name of the type of all inputs; null if they have no single type, and then
  ///   nothing is counted
  /// @param consequences at least one
  void step(NodeRole role, @Nullable String input, Set<StepResult> consequences) {
    if (input != null) {
      pairs
          .computeIfAbsent(role, _ -> new TreeMap<>())
          .computeIfAbsent(input, _ -> EnumSet.noneOf(StepResult.class))
          .addAll(consequences);
    }
  }

  void state(long hash) {
    states.add(hash);
  }

  /// The number of different combinations of role, input and result.
  public int pairs() {
    return pairs.values().stream()
        .flatMap(inputs -> inputs.values().stream())
        .mapToInt(Set::size)
        .sum();
  }

  /// The number of different marks reached.
  public int marks() {
    return counts.size();
  }

  public static int marksKnown() {
    return Mark.values().length;
  }

  /// The marks that no seed has reached.
  public List<Mark> marksMissed() {
    return Arrays.stream(Mark.values()).filter(mark -> count(mark) == 0).toList();
  }

  /// The number of different states of the cluster.
  public int states() {
    return states.size();
  }
}
