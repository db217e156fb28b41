package io.raftctl.lab.linearizability;

import java.util.List;

/// Whether a history is linearizable.
public sealed interface Verdict {
  /// An order of the operations explains every answer.
  record Linearizable() implements Verdict {}

  /// No order of the operations explains every answer.
  ///
  /// @param key of the object
  /// @param prefix a part of the history that is not linearizable: all operations on the object
  ///   that were called before a certain return, in the order of their calls. Operations that
  ///   return later are open. No shorter prefix is illegal, unless the search for one took too long
  /// @param culprit the place in the prefix of the operation that returns last
  /// @param attempts some orders that explain all answers before the unexplained one
  record Illegal(String key, List<Operation> prefix, int culprit, List<Attempt> attempts)
      implements Verdict {
    public Illegal {
      prefix = List.copyOf(prefix);
      attempts = List.copyOf(attempts);
    }

    /// The operation whose answer no order explains.
    public Operation unexplained() {
      return prefix.get(culprit);
    }
  }

  /// The search ended without a verdict.
  ///
  /// @param key of an object that was not judged
  /// @param exhausted what the search ran out of
  record Unknown(String key, Resource exhausted) implements Verdict {}

  /// The limits of a search.
  enum Resource {
    TIME,
    MEMORY
  }

  /// An order that explains the answers of its operations and cannot be continued.
  ///
  /// @param order places of operations in the prefix
  /// @param state the object's state after them
  record Attempt(List<Integer> order, String state) {
    public Attempt {
      order = List.copyOf(order);
    }
  }
}
