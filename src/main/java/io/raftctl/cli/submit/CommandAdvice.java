package io.raftctl.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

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

  /// Longer commands come from programs.
  private static final int CHECKED_BYTES_MAX = 4096;

  private record Pitfall(Pattern command, String warning) {
    Pitfall(String command, String warning) {
      this(Pattern.compile(command), warning);
    }
  }

  /// Loaded only for a suspicious command, because the patterns would delay each `submit`.
  private static final class Pitfalls {
    static final List<Pitfall> ALL =
        List.of(
            new Pitfall(
                BARE_PUT + ".*\\s--(if-absent|if-revision|ttl|lease|file)([\\s=].*)?",
                "the options became part of the value; only 'raftctl put' takes options"),
            new Pitfall(
                "\\s*+(put|keys)\\s++--[a-z].*",
                "the option was taken as a key; text commands have no such options"),
            new Pitfall(
                "\\s*+(put|get|del|cas|incr|keys)\\s++(\\S++\\s++)?'[^']*+'(\\s.*)?",
                "the single quotes became part of the key or value; use double quotes"),
            new Pitfall(
                BARE_PUT + "\\s++\\S.*\\s#\\s.*",
                "the text from # on became part of the value; text commands have no comments"),
            new Pitfall(
                BARE_PUT + "\\s++\\S.*\\s",
                "the spaces at the end became part of the value; remove them, or use double"
                    + " quotes"));
  }

  private CommandAdvice() {}

  /// A warning about a command that the store accepts; null if it looks intended.
  static @Nullable String warning(byte[] command) {
    if (!isSuspicious(command)) {
      return null;
    }
    // An escaped quote does not end a word.
    String text = new String(command, UTF_8).replace("\\\\", "__").replace("\\\"", "__");
    return Pitfalls.ALL.stream()
        .filter(pitfall -> pitfall.command.matcher(text).matches())
        .map(Pitfall::warning)
        .findFirst()
        .orElse(null);
  }

  /// A quick check that excludes nearly all lines of a bulk load.
  private static boolean isSuspicious(byte[] command) {
    for (int at = 0; at < command.length && command.length <= CHECKED_BYTES_MAX; at++) {
      boolean isSpace = command[at] == ' ' || command[at] == '\t';
      if (isSpace && (at == command.length - 1 || "-'#".indexOf(command[at + 1]) >= 0)) {
        return true;
      }
    }
    return false;
  }

  /// Says what became of a command that the store has not understood.
  static String notUnderstood(String command, long index) {
    String[] words = command.strip().split("\\s+", 2);
    String lower = words[0].toLowerCase(Locale.ROOT);
    String verb = SYNONYMS.getOrDefault(lower, lower);
    String ignored =
        "the store did not understand the command at index " + index + ", so no key has changed";
    if (!VERBS.contains(verb)) {
      return ignored + "; to store a value, submit 'put KEY VALUE'";
    }
    if (!verb.equals(words[0])) {
      return ignored + "; did you mean '" + verb + (words.length > 1 ? " " + words[1] : "") + "'?";
    }
    return verb.equals("incr") && command.contains(" --ttl")
        ? ignored + "; --ttl needs a whole N and a time such as 30s"
        : ignored;
  }
}
