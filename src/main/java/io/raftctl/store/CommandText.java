package io.raftctl.store;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.Request;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits a command of the store into words.
///
/// Words are separated by spaces or tabs. A word that starts with `"` extends to the next `"` and
/// may contain blanks; within it `\"`, `\\`, `\n`, `\r` and `\t` are escapes. Any other word is
/// taken literally, so `C:\dir` and `it's` need no quotes.
public final class CommandText {
  private static final byte[] PUT = {'p', 'u', 't', ' '};

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final String text;
  private int position;

  CommandText(String text) {
    this.text = text;
    skipBlanks();
  }

  /// Joins arguments to one command, so that each of them stays one word: an argument that is empty
  /// or contains blanks, quotes or control characters is quoted.
  public static String join(List<String> arguments) {
    StringBuilder joined = new StringBuilder();
    for (String argument : arguments) {
      if (!joined.isEmpty()) {
        joined.append(' ');
      }
      joined.append(quote(argument));
    }
    return joined.toString();
  }

  /// Reverses [#join].
  ///
  /// @throws IllegalArgumentException if the quotes of a word are wrong, see [#word]
  public static List<String> split(String joined) {
    return new CommandText(joined).words();
  }

  /// Quotes a word for a command if necessary.
  public static String quote(String word) {
    if (!needsQuotes(word)) {
      return word;
    }
    StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < word.length(); i++) {
      char c = word.charAt(i);
      switch (c) {
        case '"' -> quoted.append("\\\"");
        case '\\' -> quoted.append("\\\\");
        case '\n' -> quoted.append("\\n");
        case '\r' -> quoted.append("\\r");
        case '\t' -> quoted.append("\\t");
        default -> quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  private static boolean needsQuotes(String word) {
    for (int i = 0; i < word.length(); i++) {
      char c = word.charAt(i);
      if (c <= ' ' || c == '"' || c == 0x7f) {
        return true;
      }
    }
    return word.isEmpty();
  }

  /// A key or a value as a word. If it is not UTF-8, it stands in quotes with escapes such as
  /// `\xff`. No text is written like that, and no command takes it for text.
  public static String quote(Bytes bytes) {
    String text = bytes.exactText();
    if (text != null) {
      return quote(text);
    }
    StringBuilder word = new StringBuilder("\"");
    for (byte each : bytes.shared()) {
      if (each >= ' ' && each < 0x7f && each != '"' && each != '\\') {
        word.append((char) each);
      } else {
        word.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return word.append('"').toString();
  }

  /// Reverses [#quote(String)].
  ///
  /// @throws IllegalArgumentException if a quoted word contains an unknown escape
  public static String unquote(String written) {
    return new CommandText(written).rest();
  }

  /// Reads the usual put without making text of it: `put`, a key and a value in ASCII, with one
  /// blank between them and no quote at their starts. Returns null for any other command.
  static Request.@Nullable Put plainPut(byte[] command) {
    Bytes key = keyOfPlainPut(command);
    if (key == null) {
      return null;
    }
    int value = PUT.length + key.length() + 1;
    return value >= command.length
            || command[value] == '"'
            || command[value] <= ' '
            || !isAscii(command)
        ? null
        : Request.Put.of(key, Bytes.wrap(Arrays.copyOfRange(command, value, command.length)));
  }

  /// Whether a command begins with `put` and a space.
  public static boolean isPut(byte[] command) {
    return command.length >= PUT.length
        && Arrays.equals(command, 0, PUT.length, PUT, 0, PUT.length);
  }

  /// The key of a command that begins like the usual put; otherwise null.
  static @Nullable Bytes keyOfPlainPut(byte[] command) {
    if (!isPut(command)) {
      return null;
    }
    int blank = PUT.length;
    while (blank < command.length && command[blank] > ' ') {
      blank++;
    }
    boolean isWord = blank > PUT.length && blank < command.length && command[blank] == ' ';
    return isWord && command[PUT.length] != '"'
        ? Bytes.wrap(Arrays.copyOfRange(command, PUT.length, blank))
        : null;
  }

  private static boolean isAscii(byte[] bytes) {
    long bits = 0;
    int at = 0;
    for (; at + Long.BYTES <= bytes.length; at += Long.BYTES) {
      bits |= (long) LONGS.get(bytes, at);
    }
    for (; at < bytes.length; at++) {
      bits |= bytes[at];
    }
    return (bits & 0x8080_8080_8080_8080L) == 0;
  }

  boolean atEnd() {
    return position == text.length();
  }

  /// The next word, or null at the end.
  ///
  /// @throws IllegalArgumentException if a quote is not closed, an escape is unknown, or a closing
  ///   quote is followed by neither a blank nor the end
  @Nullable String word() {
    if (atEnd()) {
      return null;
    }
    String word = text.charAt(position) == '"' ? quotedWord() : bareWord();
    skipBlanks();
    return word;
  }

  /// All remaining words.
  ///
  /// @throws IllegalArgumentException as [#word] does
  List<String> words() {
    List<String> words = new ArrayList<>();
    for (String word = word(); word != null; word = word()) {
      words.add(word);
    }
    return words;
  }

  /// The rest of the text. If it is exactly one quoted word, its content; otherwise the literal
  /// text, with all blanks and quotes.
  ///
  /// @throws IllegalArgumentException if a quoted word contains an unknown escape, or if only a
  ///   line break follows it. Release 0.1.0 refuses both, and all nodes must give the same reply
  String rest() {
    String rest = text.substring(position);
    boolean quoted = rest.startsWith("\"") && closingQuote() == text.stripTrailing().length() - 1;
    String value = quoted ? quotedWord() : rest;
    position = text.length();
    return value;
  }

  private String bareWord() {
    int start = position;
    while (!atEnd() && !isBlank(text.charAt(position))) {
      position++;
    }
    return text.substring(start, position);
  }

  private String quotedWord() {
    int end = closingQuote();
    if (end < 0) {
      throw new IllegalArgumentException("a quote is not closed");
    }
    StringBuilder word = new StringBuilder();
    for (int i = position + 1; i < end; i++) {
      char c = text.charAt(i);
      word.append(c == '\\' ? unescape(text.charAt(++i)) : c);
    }
    position = end + 1;
    if (!atEnd() && !isBlank(text.charAt(position))) {
      throw new IllegalArgumentException("a blank must follow a closing quote");
    }
    return word.toString();
  }

  /// The end of the quoted word that starts here, or -1.
  private int closingQuote() {
    for (int i = position + 1; i < text.length(); i++) {
      switch (text.charAt(i)) {
        case '"' -> {
          return i;
        }
        case '\\' -> i++;
        default -> {}
      }
    }
    return -1;
  }

  private static char unescape(char escaped) {
    return switch (escaped) {
      case '"', '\\' -> escaped;
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      default ->
          throw new IllegalArgumentException(
              "\\" + escaped + " is no escape; known are \\\" \\\\ \\n \\r \\t");
    };
  }

  private void skipBlanks() {
    while (!atEnd() && isBlank(text.charAt(position))) {
      position++;
    }
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\t';
  }
}
