package io.raftctl.lab.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The outcomes that the clients of a load received.
///
/// @param done commands that were acknowledged, and at which index
/// @param notApplied commands that certainly have no effect
/// @param unknown commands that may or may not be in the log
record WriteOutcomes(Map<String, Long> done, List<String> notApplied, List<String> unknown) {
  /// The acknowledged commands that are missing in `kept`. There are very many, so this must not
  /// take quadratic time.
  SortedSet<String> lostFrom(Set<String> kept) {
    SortedSet<String> lost = new TreeSet<>(done.keySet());
    lost.removeIf(kept::contains);
    return lost;
  }
}
