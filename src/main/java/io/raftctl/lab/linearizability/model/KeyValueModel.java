package io.raftctl.lab.linearizability.model;

import io.raftctl.lab.linearizability.Model;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Function;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The value of one key, with `get`, `put`, `cas`, `incr`, and appending to a text. If there is no
/// value, a `get` may answer nil or an empty text.
///
/// @param appends whether the object supports appending
record KeyValueModel(boolean appends, Value initial) implements Model<Value> {

  @Override
  public @Nullable Value step(Value state, Operation operation) {
    Value in = operation.in();
    Value out = operation.out();
    return switch (operation.function()) {
      case GET -> out.isAbsent() || shows(out, state) ? state : null;
      case PUT -> in;
      case APPEND -> Value.of(text(state) + text(in));
      case CAS -> cas(state, operation);
      case INCR -> {
        Value sum = sum(state, in);
        yield sum != null && (out.isAbsent() || out.equals(sum)) ? sum : null;
      }
      case LOCK, UNLOCK, ENQUEUE, DEQUEUE -> null;
    };
  }

  private static @Nullable Value cas(Value state, Operation operation) {
    List<Value> values = operation.in().items();
    Value old = values.getFirst();
    if (operation.result() == Result.REFUSED) {
      // In some stores a missing value equals an empty text, in others it does not.
      Value seen = operation.out();
      return !old.equals(state) && (seen.isAbsent() || shows(seen, state)) ? state : null;
    }
    return shows(old, state) ? values.getLast() : null;
  }

  private static boolean shows(Value shown, Value state) {
    return shown.equals(state) || (state.isNil() && Objects.equals(shown.text(), ""));
  }

  private static String text(Value value) {
    return value.isNil() ? "" : value.toString();
  }

  /// @return null if the state is not a number, or the sum needs more than 64 bits
  private static @Nullable Value sum(Value state, Value by) {
    Long before = state.isNil() ? Long.valueOf(0) : state.number();
    Long added = by.isAbsent() || by.isNil() ? Long.valueOf(1) : by.number();
    if (before == null || added == null) {
      return null;
    }
    try {
      return Value.of(Long.toString(Math.addExact(before, added)));
    } catch (ArithmeticException e) {
      return null;
    }
  }

  @Override
  public boolean isRead(Operation operation) {
    return operation.function() == Function.GET || operation.result() == Result.REFUSED;
  }

  @Override
  public boolean overwrites(Operation operation) {
    return operation.function() == Function.PUT;
  }

  @Override
  public boolean needsState(Operation operation) {
    return !operation.shownValue().isAbsent();
  }

  @Override
  public List<Predicate<Operation>> needs(Value state, Operation later) {
    Value needed = later.shownValue();
    return shows(needed, state) ? List.of() : List.of(change -> leads(state, change, needed));
  }

  /// Whether a change can lead to a value, directly or after further appends.
  private boolean leads(Value state, Operation change, Value needed) {
    return switch (change.function()) {
      case PUT -> leads(text(change.in()), needed);
      case CAS ->
          change.result() != Result.REFUSED && leads(text(change.in().items().getLast()), needed);
      case APPEND -> leads(text(state) + text(change.in()), needed);
      case INCR -> change.out().isAbsent() || leads(text(change.out()), needed);
      case GET, LOCK, UNLOCK, ENQUEUE, DEQUEUE -> false;
    };
  }

  private boolean leads(String text, Value needed) {
    String whole = text(needed);
    return appends ? whole.startsWith(text) : whole.equals(text);
  }

  /// Finds an answer with a value that no earlier operation can have produced: none wrote the whole
  /// value, and no `append` added its end.
  @Override
  public @Nullable Operation findImpossible(List<Operation> operations) {
    Map<String, Long> writes = new HashMap<>(Map.of(text(initial), Long.MIN_VALUE));
    Map<String, Long> appends = new HashMap<>();
    for (Operation operation : operations) {
      Value in = operation.in();
      switch (operation.function()) {
        case PUT -> writes.merge(text(in), operation.call(), Math::min);
        case CAS -> writes.merge(text(in.items().getLast()), operation.call(), Math::min);
        case APPEND -> appends.merge(text(in), operation.call(), Math::min);
        case INCR -> {
          return null; // The sums are in no operation's input.
        }
        case GET, LOCK, UNLOCK, ENQUEUE, DEQUEUE -> {}
      }
    }
    int[] lengths = appends.keySet().stream().mapToInt(String::length).distinct().toArray();
    return operations.stream()
        .filter(it -> it.result() != Result.UNKNOWN && needsState(it))
        .filter(it -> {
          String value = text(it.shownValue());
          return writes.getOrDefault(value, Long.MAX_VALUE) > it.end()
              && Arrays.stream(lengths)
                  .filter(length -> length <= value.length())
                  .mapToObj(length -> value.substring(value.length() - length))
                  .allMatch(end -> appends.getOrDefault(end, Long.MAX_VALUE) > it.end());
        })
        .min(Comparator.comparingLong(Operation::end))
        .orElse(null);
  }

  /// Each `append` makes a new text.
  @Override
  public long bytes(Value state) {
    String text = state.text();
    return appends && text != null ? text.length() : 0;
  }
}
