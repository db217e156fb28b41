package io.raftctl.lab.torture.workload;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Checks the fencing tokens of locks, and reports the first violation. Any thread may call.
///
/// All times are revisions of the store, so no clock matters.
final class FencingTokens {
  /// For each lock, a revision at which the holder of each token had the lock.
  private final Map<String, TreeMap<Long, Long>> holders = new HashMap<>(); // Guarded by this.

  /// For each register, the token of each accepted write by its revision.
  private final Map<String, TreeMap<Long, Long>> writes = new HashMap<>(); // Guarded by this.

  private final List<String> violations = new ArrayList<>(); // Guarded by this.

  /// A client has got a lock. Holders with higher tokens must come later.
  ///
  /// @param revision a revision at which it had the lock
  synchronized void lockAcquired(String lock, long token, long revision) {
    TreeMap<Long, Long> all = holders.computeIfAbsent(lock, _ -> new TreeMap<>());
    Map.Entry<Long, Long> before = all.lowerEntry(token);
    Map.Entry<Long, Long> after = all.higherEntry(token);
    if (all.containsKey(token)) {
      violations.add("two clients got the lock of %s with the token %d".formatted(lock, token));
    } else if (before != null && before.getValue() >= revision) {
      violations.add(twoHolders(lock, before, Map.entry(token, revision)));
    } else if (after != null && after.getValue() <= revision) {
      violations.add(twoHolders(lock, Map.entry(token, revision), after));
    }
    all.put(token, revision);
  }

  private static String twoHolders(
      String lock, Map.Entry<Long, Long> lower, Map.Entry<Long, Long> higher) {
    return ("the lock of %s was held with token %d at revision %d,"
            + " but with the lower token %d at revision %d")
        .formatted(lock, higher.getKey(), higher.getValue(), lower.getKey(), lower.getValue());
  }

  /// A register has accepted a write. Later writes must not have lower tokens.
  synchronized void writeAccepted(String register, long token, long revision) {
    TreeMap<Long, Long> all = writes.computeIfAbsent(register, _ -> new TreeMap<>());
    Map.Entry<Long, Long> before = all.lowerEntry(revision);
    Map.Entry<Long, Long> after = all.higherEntry(revision);
    if (before != null && before.getValue() > token) {
      violations.add(lowerToken(register, token, before.getValue()));
    } else if (after != null && after.getValue() < token) {
      violations.add(lowerToken(register, after.getValue(), token));
    }
    all.put(revision, token);
  }

  private static String lowerToken(String register, long lower, long higher) {
    return "%s accepted the token %d after the token %d".formatted(register, lower, higher);
  }

  synchronized Optional<String> broken() {
    return violations.stream().findFirst();
  }
}
