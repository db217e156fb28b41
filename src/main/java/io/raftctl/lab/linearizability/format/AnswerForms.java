package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.Operation.Function;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds an answer that is a list, a map or a set, although every write to the key has a plain
/// value. Such an answer has more than the value, such as a version or other registers. The history
/// would never count as linearizable.
final class AnswerForms {
  record AnswerInLine(int line, Object value) {}

  /// The first answer of each key that is a list, a map or a set.
  private final Map<String, AnswerInLine> compound = new LinkedHashMap<>();

  private final Set<String> plainWritten = new HashSet<>();
  private final Set<String> compoundWritten = new HashSet<>();

  /// Adds an argument or an answer.
  ///
  /// @param isCompound whether the written or answered value is a list, a map or a set
  void add(int line, Function function, String key, Object value, boolean isCompound) {
    switch (function) {
      case GET, DEQUEUE -> {
        if (isCompound) {
          compound.putIfAbsent(key, new AnswerInLine(line, value));
        }
      }
      case PUT, CAS, INCR, ENQUEUE -> (isCompound ? compoundWritten : plainWritten).add(key);
      case APPEND, LOCK, UNLOCK -> {}
    }
  }

  /// The first answer that has another form than every write to its key; null if there is none.
  @Nullable AnswerInLine unlikeWrites() {
    return compound.entrySet().stream()
        .filter(it -> plainWritten.contains(it.getKey()) && !compoundWritten.contains(it.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }
}
