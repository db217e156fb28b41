package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Value;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A list with `append`, and `get`, which answers all of it.
final class ListAppend implements Model<PersistentList> {
  @Override
  public PersistentList initial() {
    return PersistentList.empty();
  }

  @Override
  public @Nullable PersistentList step(PersistentList state, Operation operation) {
    Value out = operation.out();
    return switch (operation.function()) {
      case GET -> out.isAbsent() || (isList(out) && state.holds(out.items())) ? state : null;
      case APPEND -> state.with(operation.in());
      case PUT, CAS, INCR, LOCK, UNLOCK, ENQUEUE, DEQUEUE -> null;
    };
  }

  /// An empty list may also be written as an empty text or nil.
  private static boolean isList(Value out) {
    return out.text() == null || out.text().isEmpty();
  }

  @Override
  public boolean isRead(Operation operation) {
    return operation.function() == Function.GET;
  }

  @Override
  public boolean needsState(Operation operation) {
    Value out = operation.out();
    return operation.function() == Function.GET && !out.isAbsent() && isList(out);
  }

  @Override
  public List<Predicate<Operation>> needs(PersistentList state, Operation later) {
    List<Value> elements = later.out().items();
    if (state.holds(elements)) {
      return List.of();
    }
    Value next = state.next(elements);
    return List.of(it -> it.function() == Function.APPEND && it.in().equals(next));
  }
}
