package io.raftctl.api;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The id that a new node gets if nobody has chosen one: a number of up to nine digits.
public final class NewNodeId {
  private NewNodeId() {}

  /// Whether a new node may have got this id from [#next].
  public static boolean isPossible(String id) {
    return id.matches("[0-9]{1,9}");
  }

  /// The number after the highest used one. If that would be too long, the number after the highest
  /// used one that has a free successor.
  ///
  /// @param used the ids of all nodes so far, removed ones included
  public static String next(Stream<String> used) {
    TreeSet<Integer> numbers = new TreeSet<>(List.of(0));
    used.filter(NewNodeId::isPossible).map(Integer::valueOf).forEach(numbers::add);
    return numbers.descendingSet().stream()
        .map(number -> number + 1)
        .filter(next -> !numbers.contains(next))
        .map(String::valueOf)
        .filter(NewNodeId::isPossible)
        .findFirst()
        .orElseThrow();
  }
}
