package io.raftctl.lab.linearizability.format;

import io.raftctl.lab.linearizability.format.EdnForm.Atom;
import io.raftctl.lab.linearizability.format.EdnForm.Entries;
import io.raftctl.lab.linearizability.format.EdnForm.Kind;
import io.raftctl.lab.linearizability.format.EdnForm.Members;
import io.raftctl.lab.linearizability.format.EdnForm.Sequence;
import io.raftctl.lab.linearizability.format.EdnForm.Tagged;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Reads the forms of an EDN text, one after the other. It also reads the forms beyond EDN that
/// Clojure prints: `#object[...]` with a hexadecimal number in it, records, ratios, regular
/// expressions, namespaced maps, metadata and quotes.
final class EdnReader {
  /// Deeper nesting is refused, so that no text exhausts the stack.
  static final int DEPTH_MAX = 100;

  private static final String ENDS_OF_TOKENS = "\",;()[]{}\\^";

  private final String text;

  /// The position of the next character.
  private int at;

  /// The line of the character at [#counted].
  private int line;

  private int counted;

  /// @param line the number of the text's first line
  EdnReader(String text, int line) {
    this.text = text;
    this.line = line;
  }

  /// Skips spaces and comments up to the next form or closing bracket.
  ///
  /// @return false at the end of the text
  boolean hasNext() {
    return hasNext(0);
  }

  /// The next character. Call it only after [#hasNext] returned true.
  char peek() {
    return text.charAt(at);
  }

  /// Whether the next character is a space, or the text ends.
  boolean isAtSpace() {
    return at == text.length() || Character.isWhitespace(text.charAt(at));
  }

  /// Skips the next character if it is the expected one.
  boolean skip(char expected) {
    boolean comes = at < text.length() && text.charAt(at) == expected;
    at += comes ? 1 : 0;
    return comes;
  }

  /// The line of the next character.
  int line() {
    for (; counted < at; counted++) {
      line += text.charAt(counted) == '\n' ? 1 : 0;
    }
    return line;
  }

  /// Reads a form.
  EdnForm next() {
    return next(0);
  }

  private boolean hasNext(int depth) {
    while (at < text.length()) {
      char next = text.charAt(at);
      if (next == ';' || text.startsWith("#!", at)) {
        int end = text.indexOf('\n', at);
        at = end < 0 ? text.length() : end;
      } else if (text.startsWith("#_", at)) {
        at += 2;
        var _ = next(depth + 1); // A discarded form must still be complete.
      } else if (next == ',' || Character.isWhitespace(next)) {
        at++;
      } else {
        return true;
      }
    }
    return false;
  }

  private EdnForm next(int depth) {
    if (depth > DEPTH_MAX) {
      throw new HistoryException(line(), "values are nested more than " + DEPTH_MAX + " deep");
    }
    if (!hasNext(depth)) {
      throw notEdn("the text ends where a value is expected");
    }
    int begin = line();
    char first = text.charAt(at++);
    return switch (first) {
      case '(' -> new Sequence(until(')', depth, begin));
      case '[' -> new Sequence(until(']', depth, begin));
      case '{' -> map(until('}', depth, begin), null, begin);
      case ')', ']', '}' -> throw notEdn("unmatched " + first);
      case '"' -> new Atom(Kind.STRING, string(begin));
      case '\\' -> character();
      case '^' -> afterMetadata(depth);
      case '\'', '`', '~', '@' -> new Tagged(String.valueOf(first), next(depth + 1));
      case '#' -> dispatched(depth, begin);
      default -> {
        at--;
        yield atom(token());
      }
    };
  }

  private List<EdnForm> until(char end, int depth, int begin) {
    List<EdnForm> forms = new ArrayList<>();
    while (hasNext(depth)) {
      if (skip(end)) {
        return forms;
      }
      forms.add(next(depth + 1));
    }
    throw notEdn(begin, "a bracket is not closed: " + end + " is missing");
  }

  /// @param namespace is added to keys without one; null adds none
  private EdnForm map(List<EdnForm> forms, @Nullable String namespace, int begin) {
    if (forms.size() % 2 != 0) {
      throw notEdn(begin, "a map has a key without a value");
    }
    Map<EdnForm, EdnForm> map = new HashMap<>();
    for (int i = 0; i < forms.size(); i += 2) {
      EdnForm key = namespace == null ? forms.get(i) : within(namespace, forms.get(i));
      if (map.put(key, forms.get(i + 1)) != null) {
        throw notEdn(begin, "a map has the key " + key + " twice");
      }
    }
    return new Entries(map);
  }

  private static EdnForm within(String namespace, EdnForm key) {
    if (!(key instanceof Atom(Kind kind, String name))
        || (kind != Kind.KEYWORD && kind != Kind.SYMBOL)) {
      return key;
    }
    if (name.startsWith("_/")) {
      return new Atom(kind, name.substring(2));
    }
    return name.contains("/") ? key : new Atom(kind, namespace + "/" + name);
  }

  private EdnForm afterMetadata(int depth) {
    var _ = next(depth + 1); // The metadata is ignored.
    return next(depth + 1);
  }

  /// Reads a form that begins with `#`.
  private EdnForm dispatched(int depth, int begin) {
    char second = at < text.length() ? text.charAt(at) : ' ';
    if (skip('{')) {
      return new Members(new HashSet<>(until('}', depth, begin)));
    }
    if (skip('"')) {
      return new Atom(Kind.REGEX, "#\"" + regex(begin) + "\"");
    }
    if (skip('^')) {
      return afterMetadata(depth);
    }
    if (second == '(') {
      return new Tagged("#", next(depth + 1));
    }
    if (skip('\'') || skip('=') || skip('?')) {
      return new Tagged("#" + second, next(depth + 1));
    }
    String tag = token();
    if (tag.startsWith("#")) {
      return symbolicNumber(tag);
    }
    if (tag.startsWith(":")) {
      if (!hasNext(depth) || !skip('{')) {
        throw notEdn("#" + tag + " is not followed by a map");
      }
      return map(until('}', depth, begin), tag.replaceFirst("^::?", ""), begin);
    }
    if (tag.isEmpty() || !Character.isLetter(tag.charAt(0))) {
      throw notEdn("Clojure cannot read #" + (tag.isEmpty() ? second : tag));
    }
    return new Tagged("#" + tag, next(depth + 1));
  }

  private EdnForm symbolicNumber(String token) {
    return switch (token) {
      case "#Inf", "#-Inf", "#NaN" -> new Atom(Kind.FRACTION, "#" + token);
      default -> throw notEdn("unknown number #" + token);
    };
  }

  private String token() {
    int begin = at;
    while (at < text.length()
        && !Character.isWhitespace(text.charAt(at))
        && ENDS_OF_TOKENS.indexOf(text.charAt(at)) < 0) {
      at++;
    }
    return text.substring(begin, at);
  }

  private EdnForm atom(String token) {
    char first = token.charAt(0);
    if (first == ':') {
      String name = token.replaceFirst("^::?", "");
      if (name.isEmpty()) {
        throw notEdn("a keyword has no name");
      }
      return EdnForm.keyword(name);
    }
    char digit = (first == '-' || first == '+') && token.length() > 1 ? token.charAt(1) : first;
    if (digit >= '0' && digit <= '9') {
      EdnForm number = EdnNumber.of(token);
      if (number == null) {
        throw notEdn(token + " is not a number");
      }
      return number;
    }
    return switch (token) {
      case "nil" -> EdnForm.nil();
      case "true", "false" -> new Atom(Kind.BOOLEAN, token);
      default -> new Atom(Kind.SYMBOL, token);
    };
  }

  private EdnForm character() {
    if (at == text.length()) {
      throw notEdn("the text ends where a character is expected");
    }
    int begin = at++;
    String name = text.charAt(begin) + token();
    if (name.length() == 1) {
      return new Atom(Kind.CHARACTER, name);
    }
    String known =
        switch (name) {
          case "newline" -> "\n";
          case "space" -> " ";
          case "tab" -> "\t";
          case "return" -> "\r";
          case "backspace" -> "\b";
          case "formfeed" -> "\f";
          case String code when code.startsWith("u") && code.length() == 5 ->
              coded(begin + 1, 4, 16);
          case String code when code.startsWith("o") && code.length() <= 4 ->
              coded(begin + 1, code.length() - 1, 8);
          default -> null;
        };
    if (known == null) {
      throw notEdn("unknown character \\" + name);
    }
    return new Atom(Kind.CHARACTER, known);
  }

  private String regex(int begin) {
    int from = at;
    for (; at < text.length(); at++) {
      if (text.charAt(at) == '"') {
        return text.substring(from, at++);
      }
      at += text.charAt(at) == '\\' ? 1 : 0;
    }
    at = text.length();
    throw notEdn(begin, "a regular expression is not closed");
  }

  private String string(int begin) {
    StringBuilder string = new StringBuilder();
    while (at < text.length()) {
      char next = text.charAt(at++);
      if (next == '"') {
        return string.toString();
      }
      if (next == '\\') {
        string.append(escaped());
      } else {
        string.append(next);
      }
    }
    throw notEdn(begin, "a string is not closed");
  }

  private String escaped() {
    char letter = at < text.length() ? text.charAt(at) : ' ';
    at++;
    String known =
        switch (letter) {
          case 't' -> "\t";
          case 'r' -> "\r";
          case 'n' -> "\n";
          case 'b' -> "\b";
          case 'f' -> "\f";
          case '"', '\\' -> String.valueOf(letter);
          case 'u' -> {
            at += 4;
            yield coded(at - 4, 4, 16);
          }
          case '0', '1', '2', '3', '4', '5', '6', '7' -> {
            int begin = at - 1;
            while (at < text.length()
                && at < begin + 3
                && Character.digit(text.charAt(at), 8) >= 0) {
              at++;
            }
            yield coded(begin, at - begin, 8);
          }
          default -> null;
        };
    if (known == null) {
      throw notEdn("a string has the unknown escape \\" + letter);
    }
    return known;
  }

  /// The character whose code stands at this position, or null if no valid code stands there.
  private @Nullable String coded(int begin, int length, int base) {
    int code = 0;
    for (int i = begin; i < begin + length; i++) {
      int digit = i < text.length() ? Character.digit(text.charAt(i), base) : -1;
      if (digit < 0) {
        return null;
      }
      code = code * base + digit;
    }
    return String.valueOf((char) code);
  }

  HistoryException notEdn(String why) {
    at = Math.min(at, text.length());
    return notEdn(line(), why);
  }

  private static HistoryException notEdn(int line, String why) {
    return new HistoryException(line, "not EDN: " + why);
  }
}
