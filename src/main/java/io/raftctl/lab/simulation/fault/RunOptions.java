package io.raftctl.lab.simulation.fault;

import io.raftctl.lab.Named;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The user's options for a run: the size of the cluster and its faults.
///
/// @param nodes the size of the initial cluster; 0 if the seed draws it
/// @param faults the faults that the user has chosen; null if the seed draws them. [ActiveFaults]
///   decides which faults one world has
public record RunOptions(int nodes, @Nullable Set<NamedFault> faults) {
  /// The seed draws everything.
  public static final RunOptions NONE = new RunOptions(0, null);

  public static final int NODES_MAX = 7;

  private static final String DISK_WORD = "disk";
  private static final String ALL_WORD = "all";
  private static final String NONE_WORD = "none";

  public RunOptions {
    if (nodes < 0 || nodes > NODES_MAX) {
      throw new IllegalArgumentException("a cluster of " + nodes + " nodes");
    }
    if (faults != null) {
      EnumSet<NamedFault> sorted = EnumSet.noneOf(NamedFault.class);
      sorted.addAll(faults);
      faults = sorted;
    }
  }

  /// Parses the value of `--nemesis`: a list of faults, `all`, or `none`.
  ///
  /// @throws IllegalArgumentException if a word is unknown, or if `none` is combined with others
  public static Set<NamedFault> faults(String words) {
    List<String> list = Arrays.asList(words.split(",", -1));
    if (list.contains(NONE_WORD) && list.size() > 1) {
      throw new IllegalArgumentException("'none' excludes all other faults");
    }
    EnumSet<NamedFault> faults = EnumSet.noneOf(NamedFault.class);
    for (String word : list) {
      switch (word) {
        case ALL_WORD -> faults.addAll(EnumSet.allOf(NamedFault.class));
        case NONE_WORD -> {}
        case DISK_WORD ->
            faults.addAll(List.of(NamedFault.SLOW_DISK, NamedFault.FULL_DISK, NamedFault.BIT_ROT));
        default -> faults.add(fault(word));
      }
    }
    return faults;
  }

  private static NamedFault fault(String word) {
    String refusal =
        "'%s' is not a nemesis; choose from %s, %s, %s and %s"
            .formatted(word, Named.choices(NamedFault.values()), DISK_WORD, ALL_WORD, NONE_WORD);
    return Named.find(NamedFault.values(), word)
        .orElseThrow(() -> new IllegalArgumentException(refusal));
  }

  /// The options for a command line, with a blank before each.
  public String words() {
    return (nodes > 0 ? " --nodes " + nodes : "")
        + (faults == null ? "" : " --nemesis " + faultWords(faults));
  }

  private static String faultWords(Set<NamedFault> faults) {
    if (faults.isEmpty()) {
      return NONE_WORD;
    }
    return faults.size() == NamedFault.values().length
        ? ALL_WORD
        : faults.stream().map(NamedFault::word).collect(Collectors.joining(","));
  }
}
