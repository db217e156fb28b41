package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import org.jspecify.annotations.Nullable;

/// A lock: `lock` succeeds if the lock is free, `unlock` if this client holds it. The state is `=`
/// and the holder's name, or empty if the lock is free.
final class Lock implements Model<String> {
  @Override
  public String initial() {
    return "";
  }

  @Override
  public @Nullable String step(String holder, Operation operation) {
    String client = "=" + operation.client();
    return switch (operation.function()) {
      case LOCK -> step(holder, holder.isEmpty(), operation, client);
      case UNLOCK -> step(holder, holder.equals(client), operation, "");
      case GET, PUT, CAS, APPEND, INCR, ENQUEUE, DEQUEUE -> null;
    };
  }

  /// The answer of a refused operation may name the holder.
  private static @Nullable String step(
      String holder, boolean fits, Operation operation, String after) {
    if (operation.result() != Result.REFUSED) {
      return fits ? after : null;
    }
    Value answer = operation.out();
    String named = answer.toString().isEmpty() ? "" : "=" + answer;
    return !fits && (answer.isAbsent() || holder.equals(named)) ? holder : null;
  }

  @Override
  public boolean isRead(Operation operation) {
    return operation.result() == Result.REFUSED;
  }

  @Override
  public String describe(String holder) {
    return holder.isEmpty() ? "free" : "held by client " + holder.substring(1);
  }
}
