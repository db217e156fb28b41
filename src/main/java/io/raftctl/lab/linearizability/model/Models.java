package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.Named;
import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The kinds of objects that histories can have.
public enum Models implements Named {
  /// A value with `get`, `put`, `cas` and `incr`; initially none.
  REGISTER(Function.GET, Function.PUT, Function.CAS, Function.INCR),
  /// A register that also has `append`, which extends its text.
  KV(Function.GET, Function.PUT, Function.CAS, Function.INCR, Function.APPEND),
  /// A list with `append` and `get`.
  APPEND(Function.GET, Function.APPEND),
  LOCK(Function.LOCK, Function.UNLOCK),
  QUEUE(Function.ENQUEUE, Function.DEQUEUE);

  @SuppressWarnings("ImmutableEnumChecker") // List.of() is immutable.
  private final List<Function> functions;

  Models(Function... functions) {
    this.functions = List.of(functions);
  }

  /// The model of an object that is initially empty.
  public Model<?> model() {
    return model(Value.NIL);
  }

  /// @param initial the first value of a register; other objects are initially empty
  public Model<?> model(Value initial) {
    return switch (this) {
      case REGISTER, KV -> new KeyValueModel(this == KV, initial);
      case APPEND -> new ListAppend();
      case LOCK -> new Lock();
      case QUEUE -> new Queue();
    };
  }

  /// Whether the object is a register, which can have a value before the history.
  public boolean hasInitialValue() {
    return this == REGISTER || this == KV;
  }

  public boolean supports(Function function) {
    return functions.contains(function);
  }

  /// The simplest model that has all of these functions, or null.
  ///
  /// @param lists whether reads answer lists
  public static @Nullable Models fit(Set<Function> functions, boolean lists) {
    return Arrays.stream(values())
        .filter(model -> model.functions.containsAll(functions))
        .min(Comparator.comparing(model -> (model == APPEND) != lists))
        .orElse(null);
  }
}
