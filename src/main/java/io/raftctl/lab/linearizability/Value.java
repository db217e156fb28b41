package io.raftctl.lab.linearizability;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// An argument or an answer: a text, a number as it is written, nil, or a list.
///
/// @param text null for nil and for a list
/// @param list null for any other value
public record Value(@Nullable String text, @Nullable List<Value> list) {
  /// The answer that there is no value.
  public static final Value NIL = new Value(null, null);

  /// No value was recorded, not even nil. Only this constant has both a text and a list.
  public static final Value ABSENT = new Value("", List.of());

  public Value {
    list = list == null ? null : List.copyOf(list);
  }

  public static Value of(String text) {
    return new Value(text, null);
  }

  public static Value of(List<Value> list) {
    return new Value(null, list);
  }

  public boolean isNil() {
    return text == null && list == null;
  }

  public boolean isAbsent() {
    return text != null && list != null;
  }

  public boolean isList() {
    return text == null && list != null;
  }

  /// The values of a list; empty for any other value.
  public List<Value> items() {
    return list == null ? List.of() : list;
  }

  /// The whole number of 64 bits that an `incr` can add or answer; null for any other value.
  public @Nullable Long number() {
    try {
      return text == null || text.startsWith("+") ? null : Long.valueOf(text);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  @Override
  public String toString() {
    if (isAbsent()) {
      return "";
    }
    return text != null ? text : list != null ? list.toString() : "nil";
  }
}
