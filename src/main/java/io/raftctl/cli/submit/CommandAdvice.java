package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Explains text commands that the store reads differently than their writer probably expects.
final class CommandAdvice {
  /// The verbs of other stores.
  private static final Map<String, String> SYNONYMS =
      Map.of(
          "set", "put", "write", "put", "read", "get", "delete", "del", "rm", "del", "remove",
          "del", "incrby", "incr", "ls", "keys", "list", "keys");

  private static final List<String> VERBS = List.of("put", "get", "del", "cas", "incr", "keys");

  /// The start of a put whose value is not in double quotes.
  private static final String BARE_PUT =
      "\\s*+put\\s++(?:\"[^\"]*+\"|\\S++)(?!\\s++\"[^\"]*+\"\\s*+$)";

  /// Of a long command, only so many bytes at each end are checked.
  private static final int CHECKED_BYTES = 2048;

  /// @param isFatal whether the command would ignore a condition, or write another key. It is then
  ///   not sent
  record Pitfall(Pattern command, boolean isFatal, String message, String hint) {
    Pitfall(String command, boolean isFatal, String message, String hint) {
      this(Pattern.compile(command, Pattern.DOTALL), isFatal, message, hint);
    }

    Problem problem() {
      return new Problem(ErrorCode.USAGE, message, hint);
    }
  }

  /// Loaded only for a suspicious command, because the patterns would delay each `submit`.
  private static final class Pitfalls {
    static final List<Pitfall> ALL =
        List.of(
            new Pitfall(
                BARE_PUT + ".*\\s--(if-absent|if-revision|ttl|lease|file)([\\s=].*)?",
                true,
                "not sent, because the options would become part of the value",
                "use 'raftctl put' for options, or put the value in double quotes"),
            new Pitfall(
                "\\s*+(put|keys)\\s++--[a-z].*",
                true,
                "not sent, because the option would be taken as a key",
                "text commands have no options; put such a key in double quotes"),
            new Pitfall(
                "\\s*+(put|cas|incr)\\s++'[^']*+'(\\s.*)?",
                true,
                "not sent, because the single quotes would become part of the key",
                "use double quotes"),
            new Pitfall(
                "\\s*+(put|get|del|cas|incr|keys)\\s++(\\S++\\s++)?'[^']*+'(\\s.*)?",
                false,
                "the single quotes became part of the key or value",
                "use double quotes"),
            new Pitfall(
                BARE_PUT + "\\s++\\S.*\\s#\\s.*",
                false,
                "the text from # on became part of the value",
                "text commands have no comments"),
            new Pitfall(
                BARE_PUT + "\\s++\\S.*\\s",
                false,
                "the spaces at the end became part of the value",
                "remove them, or use double quotes"));
  }

  private CommandAdvice() {}

  /// The likely mistake in a command that the store accepts; null if it looks intended.
  static @Nullable Pitfall pitfall(byte[] whole) {
    byte[] command = ends(whole);
    if (!isSuspicious(command)) {
      return null;
    }
    // An escaped quote does not end a word.
    String text = new String(command, UTF_8).replace("\\\\", "__").replace("\\\"", "__");
    return Pitfalls.ALL.stream()
        .filter(pitfall -> pitfall.command.matcher(text).matches())
        .findFirst()
        .orElse(null);
  }

  private static byte[] ends(byte[] command) {
    if (command.length <= 2 * CHECKED_BYTES) {
      return command;
    }
    byte[] ends = Arrays.copyOf(command, 2 * CHECKED_BYTES);
    System.arraycopy(command, command.length - CHECKED_BYTES, ends, CHECKED_BYTES, CHECKED_BYTES);
    return ends;
  }

  /// A quick check that excludes nearly all lines of a bulk load.
  private static boolean isSuspicious(byte[] command) {
    for (int at = 0; at < command.length; at++) {
      boolean isSpace = command[at] == ' ' || command[at] == '\t';
      if (isSpace && (at == command.length - 1 || "-'#".indexOf(command[at + 1]) >= 0)) {
        return true;
      }
    }
    return false;
  }

  /// Says what became of a command that the store has not understood.
  static String notUnderstood(String command, long index, String reason) {
    String[] words = command.strip().split("\\s+", 2);
    String lower = words[0].toLowerCase(Locale.ROOT);
    String verb = SYNONYMS.getOrDefault(lower, lower);
    String ignored =
        "the command is in the log at index %d, but the store does not understand it"
            .formatted(index);
    if (!VERBS.contains(verb)) {
      return ignored + "; it knows 'put KEY VALUE', get, del, cas, incr and keys";
    }
    if (!verb.equals(words[0])) {
      return ignored + "; did you mean '" + verb + (words.length > 1 ? " " + words[1] : "") + "'?";
    }
    return verb.equals("incr") && command.contains(" --ttl")
        ? ignored + "; --ttl needs a whole N and a time such as 30s"
        : ignored + "; " + reason;
  }
}
