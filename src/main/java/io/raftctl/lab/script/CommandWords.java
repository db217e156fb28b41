package io.raftctl.lab.script;

import io.raftctl.api.ClusterException;
import io.raftctl.system.OperatingSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Splits a line into words like a shell: blanks separate words, quotes and backslashes protect
/// characters, and an unquoted `#` at the start of a word begins a comment. There are no variables
/// or patterns.
final class CommandWords {
  private static final Pattern JSON_QUOTE = Pattern.compile("[{\\[]\"");
  private static final Pattern LETTER_ESCAPE = Pattern.compile("\\\\[A-Za-z]");
  private static final Pattern VARIABLE = Pattern.compile("\\$[A-Za-z_{(]");

  private final String line;
  private final boolean hasWindowsPaths;
  private final List<String> words = new ArrayList<>();
  private int position;

  private CommandWords(String line, boolean hasWindowsPaths) {
    this.hasWindowsPaths = hasWindowsPaths;
    this.line = line;
  }

  /// The words of the line; none if it is empty or a comment.
  static List<String> of(String line) {
    return of(line, OperatingSystem.WINDOWS.isCurrent());
  }

  static List<String> of(String line, boolean hasWindowsPaths) {
    CommandWords words = new CommandWords(line, hasWindowsPaths);
    words.readAll();
    return List.copyOf(words.words);
  }

  /// A warning if a write probably has other words than its author expects.
  static Optional<String> warning(String line, List<String> words) {
    if (words.isEmpty() || !List.of("put", "cas", "submit").contains(words.getFirst())) {
      return Optional.empty();
    }
    String open = line.replaceAll("\\\\[^A-Za-z]|(?<=\\s)'[^']*'|\\s#.*", "");
    if (JSON_QUOTE.matcher(open.replaceAll("(?<=\\s)\"[^\"]*\"", "")).find()) {
      return Optional.of("the double quotes are not part of the value; put JSON in single quotes");
    }
    if (LETTER_ESCAPE.matcher(open).find()
        && words.stream().noneMatch(word -> word.contains("\\"))) {
      return Optional.of("the backslash is not part of the value; use single quotes to keep it");
    }
    return VARIABLE.matcher(open).find()
        ? Optional.of("the prompt has no variables, so the $ is part of the value")
        : Optional.empty();
  }

  private void readAll() {
    while (true) {
      while (position < line.length() && Character.isWhitespace(line.charAt(position))) {
        position++;
      }
      if (position == line.length() || line.charAt(position) == '#') {
        return;
      }
      words.add(word());
    }
  }

  private String word() {
    StringBuilder word = new StringBuilder();
    while (position < line.length() && !Character.isWhitespace(line.charAt(position))) {
      char c = line.charAt(position++);
      switch (c) {
        case '\'' -> singleQuoted(word);
        case '"' -> doubleQuoted(word);
        case '\\' -> word.append(isInPath() ? c : escaped());
        default -> word.append(c);
      }
    }
    return word.toString();
  }

  /// Whether the backslash before the position stands for itself. On Windows it separates folders,
  /// so there it protects only quotes and spaces.
  private boolean isInPath() {
    return hasWindowsPaths
        && (position == line.length() || "'\" ".indexOf(line.charAt(position)) < 0);
  }

  private void singleQuoted(StringBuilder word) {
    int end = line.indexOf('\'', position);
    if (end < 0) {
      throw unclosed('\'');
    }
    word.append(line, position, end);
    position = end + 1;
  }

  private void doubleQuoted(StringBuilder word) {
    while (position < line.length()) {
      char c = line.charAt(position++);
      if (c == '"') {
        return;
      }
      // Within double quotes a backslash protects only special characters.
      boolean escape = c == '\\' && position < line.length() && isSpecial(line.charAt(position));
      word.append(escape ? line.charAt(position++) : c);
    }
    throw unclosed('"');
  }

  private char escaped() {
    if (position == line.length()) {
      throw ClusterException.usage(
          "a line cannot end with a backslash", "write \\\\ for a backslash");
    }
    return line.charAt(position++);
  }

  private static boolean isSpecial(char c) {
    return c == '"' || c == '\\';
  }

  private static ClusterException unclosed(char quote) {
    return ClusterException.usage(
        "the quote " + quote + " is not closed", "close it, or write \\" + quote);
  }
}
