package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.Value;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A value of EDN. Two forms are equal if Clojure's `=` holds for them. Equal forms print alike: a
/// list prints as a vector, and maps and sets print in the order of their texts.
sealed interface EdnForm {
  /// @param text the bare text: a keyword without its colon, a string without its quotes
  record Atom(Kind kind, String text) implements EdnForm {
    @Override
    public String toString() {
      return switch (kind) {
        case KEYWORD -> ":" + text;
        case STRING -> '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        case CHARACTER -> "\\" + text;
        case NIL, BOOLEAN, INTEGER, FRACTION, SYMBOL, REGEX -> text;
      };
    }
  }

  /// The type of an atom.
  enum Kind {
    NIL,
    BOOLEAN,
    INTEGER,

    /// Any other number.
    FRACTION,
    STRING,
    CHARACTER,
    KEYWORD,
    SYMBOL,
    REGEX
  }

  /// A vector or a list.
  record Sequence(List<EdnForm> items) implements EdnForm {
    @Override
    public String toString() {
      return items.stream().map(EdnForm::toString).collect(Collectors.joining(" ", "[", "]"));
    }
  }

  record Entries(Map<EdnForm, EdnForm> map) implements EdnForm {
    @Override
    public String toString() {
      return "{"
          + sorted(map.entrySet().stream().map(it -> it.getKey() + " " + it.getValue()), ", ")
          + "}";
    }
  }

  record Members(Set<EdnForm> set) implements EdnForm {
    @Override
    public String toString() {
      return "#{" + sorted(set.stream().map(EdnForm::toString), " ") + "}";
    }
  }

  /// A tagged literal, a record, or another form with a prefix.
  record Tagged(String tag, EdnForm form) implements EdnForm {
    @Override
    public String toString() {
      return tag + " " + form;
    }
  }

  static EdnForm nil() {
    return new Atom(Kind.NIL, "nil");
  }

  static EdnForm keyword(String name) {
    return new Atom(Kind.KEYWORD, name);
  }

  private static String sorted(Stream<String> texts, String between) {
    return texts.sorted().collect(Collectors.joining(between));
  }

  default boolean is(Kind kind) {
    return this instanceof Atom atom && atom.kind == kind;
  }

  /// The items of a vector or a list; empty for any other form.
  default List<EdnForm> items() {
    return this instanceof Sequence(List<EdnForm> items) ? items : List.of();
  }

  /// Whether the form is a list, a map or a set.
  default boolean isCompound() {
    return switch (this) {
      case Atom _ -> false;
      case Sequence _, Entries _, Members _ -> true;
      case Tagged(String _, EdnForm form) -> form.isCompound();
    };
  }

  /// The bare text of an atom, or the printed text of any other form.
  default String text() {
    return this instanceof Atom atom ? atom.text : toString();
  }

  /// Converts the form to a value of a history.
  default Value value() {
    if (this instanceof Sequence) {
      return Value.of(items().stream().map(EdnForm::value).toList());
    }
    return is(Kind.NIL) ? Value.NIL : Value.of(text());
  }
}
