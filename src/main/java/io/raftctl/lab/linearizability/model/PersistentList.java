package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.linearizability.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A list, stored as its last element and the list before it. Equal lists of one search are the
/// same object, so that a long list is compared and stored at the cost of one element.
final class PersistentList {
  private final @Nullable PersistentList before;
  private final Value last;
  private final int size;
  private final Map<Value, PersistentList> longer = new HashMap<>();

  private PersistentList(@Nullable PersistentList before, Value last) {
    this.before = before;
    this.last = last;
    this.size = before == null ? 0 : before.size + 1;
  }

  static PersistentList empty() {
    return new PersistentList(null, Value.NIL);
  }

  PersistentList with(Value element) {
    return longer.computeIfAbsent(element, it -> new PersistentList(this, it));
  }

  boolean holds(List<Value> elements) {
    return elements.size() == size && begins(elements);
  }

  /// The first of `elements` after those of this list; [Value#ABSENT] if `elements` does not begin
  /// with this list, or has no more elements.
  Value next(List<Value> elements) {
    return elements.size() > size && begins(elements) ? elements.get(size) : Value.ABSENT;
  }

  private boolean begins(List<Value> elements) {
    int place = size;
    for (PersistentList part = this; part.before != null; part = part.before) {
      if (!part.last.equals(elements.get(--place))) {
        return false;
      }
    }
    return true;
  }

  @Override
  public String toString() {
    List<Value> elements = new ArrayList<>();
    for (PersistentList part = this; part.before != null; part = part.before) {
      elements.addFirst(part.last);
    }
    return elements.toString();
  }
}
