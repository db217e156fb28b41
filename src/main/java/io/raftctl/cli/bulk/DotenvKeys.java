package io.raftctl.cli.bulk;

import io.raftctl.store.request.Bytes;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads keys from a dotenv file, by the rules that Docker Compose and the dotenv libraries share
/// (docs/use/export.md). Variables are not expanded.
final class DotenvKeys {
  private static final Pattern NAME = Pattern.compile("(?:export\\s+)?([^\\s\\x00'\"#]+)\\s*");
  private static final Pattern COMMENT = Pattern.compile("\\s#.*");

  private static final Pattern VARIABLE = Pattern.compile("\\$[{A-Z]");

  private final ImportText text;
  private final CheckedKeys keys;

  /// The first line of the current assignment.
  private long line;

  DotenvKeys(ImportText text, CheckedKeys keys) {
    this.text = text;
    this.keys = keys;
  }

  void read() throws IOException {
    while (text.skipWhitespace() >= 0) {
      text.beginKey();
      if (text.peek() == '#') {
        var _ = upTo('\n');
      } else {
        readAssignment();
      }
    }
  }

  private void readAssignment() throws IOException {
    Matcher name = NAME.matcher(upTo('='));
    boolean hasSign = text.read() == '=';
    line = text.line();
    if (!hasSign || !name.matches()) {
      throw text.mistake(line, "this is neither NAME=VALUE nor JSON");
    }
    try {
      keys.add(Bytes.of(name.group(1)), Bytes.of(value()));
    } catch (IllegalArgumentException e) {
      throw text.mistake(line, String.valueOf(e.getMessage()));
    }
  }

  private String value() throws IOException {
    StringBuilder value = new StringBuilder();
    while (text.peek() == ' ' || text.peek() == '\t') {
      value.append((char) text.read());
    }
    if (!isQuote(text.peek())) {
      String bare = COMMENT.matcher(value + upTo('\n')).replaceFirst("").strip();
      refuseIfVariable(VARIABLE.matcher(bare).find());
      return bare;
    }
    value.setLength(0);
    // A shell joins the parts of 'it'\''s'.
    while (isQuote(text.peek()) || text.peek() == '\\') {
      int first = text.read();
      if (first == '\\') {
        value.append(next());
      } else {
        readQuoted(first, value);
      }
    }
    String rest = upTo('\n').strip();
    if (!rest.isEmpty() && !rest.startsWith("#")) {
      throw text.mistake(line, "text follows the closing quote of this value");
    }
    return value.toString();
  }

  private void readQuoted(int quote, StringBuilder value) throws IOException {
    for (char letter = next(); letter != quote; letter = next()) {
      refuseIfVariable(
          quote == '"' && letter == '$' && VARIABLE.matcher("$" + (char) text.peek()).matches());
      if (quote == '"' && letter == '\\') {
        value.append(unescaped(next()));
      } else {
        value.append(letter);
      }
    }
  }

  private static String unescaped(char letter) {
    return switch (letter) {
      case 'n' -> "\n";
      case 'r' -> "\r";
      case 't' -> "\t";
      case '"', '\\', '$' -> String.valueOf(letter);
      default -> "\\" + letter;
    };
  }

  private void refuseIfVariable(boolean isVariable) {
    if (isVariable) {
      throw text.mistake(
          line,
          "variables are not expanded; write the value out, or put it in single quotes to keep the"
              + " $");
    }
  }

  private static boolean isQuote(int letter) {
    return letter == '"' || letter == '\'';
  }

  private char next() throws IOException {
    int letter = text.read();
    if (letter < 0) {
      throw text.mistake(line, "a quote is not closed");
    }
    return (char) letter;
  }

  /// The text before a character, or before the end of the line.
  private String upTo(char end) throws IOException {
    StringBuilder read = new StringBuilder();
    for (int next = text.peek();
        next >= 0 && next != end && next != '\n' && next != '\r';
        next = text.peek()) {
      read.append((char) text.read());
    }
    return read.toString();
  }
}
