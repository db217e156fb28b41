package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Value;
import org.jspecify.annotations.Nullable;

/// The names of functions in histories, and which values they take and answer.
final class OperationNames {
  private OperationNames() {}

  /// The function with this name, or null.
  static @Nullable Function function(String word) {
    return switch (word) {
      case "get", "read", "r" -> Function.GET;
      case "put", "write", "w" -> Function.PUT;
      case "cas" -> Function.CAS;
      case "append" -> Function.APPEND;
      case "incr" -> Function.INCR;
      case "lock", "acquire" -> Function.LOCK;
      case "unlock", "release" -> Function.UNLOCK;
      case "enqueue" -> Function.ENQUEUE;
      case "dequeue" -> Function.DEQUEUE;
      default -> null;
    };
  }

  /// Whether the function takes an argument.
  static boolean takesValue(Function function) {
    return switch (function) {
      case PUT, CAS, APPEND, INCR, ENQUEUE -> true;
      case GET, LOCK, UNLOCK, DEQUEUE -> false;
    };
  }

  /// Refuses to enqueue nil: dequeuing it would look like a dequeue from an empty queue.
  static void requireForQueue(Function function, Value in, int line) {
    if (function == Function.ENQUEUE && (in.isNil() || in.isAbsent())) {
      throw new HistoryException(
          line,
          "an enqueue of null cannot be checked, since an empty queue also answers null; write a"
              + " string, such as \"null\"");
    }
  }
}
