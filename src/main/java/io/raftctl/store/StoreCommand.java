package io.raftctl.store;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A command of the store.
sealed interface StoreCommand {
  record Put(String key, String value) implements StoreCommand {}

  record Get(String key) implements StoreCommand {}

  record Del(String key) implements StoreCommand {}

  record Cas(String key, String expected, String value) implements StoreCommand {}

  record Incr(String key, long by) implements StoreCommand {}

  record Keys(String prefix) implements StoreCommand {}

  /// Any other bytes. They are a legal command of the log, with an error as the reply.
  ///
  /// @param why one line, without the words "not understood"
  record NotUnderstood(String why) implements StoreCommand {}

  /// Whole numbers in ASCII digits; `Long.parseLong` alone would accept other alphabets' digits.
  Pattern NUMBER = Pattern.compile("-?[0-9]{1,19}");

  /// Never throws: invalid bytes give [NotUnderstood].
  static StoreCommand parse(byte[] command) {
    try {
      return parse(new CommandText(text(command)));
    } catch (CharacterCodingException e) {
      return new NotUnderstood("the command is not UTF-8");
    } catch (IllegalArgumentException e) {
      return new NotUnderstood(String.valueOf(e.getMessage()));
    }
  }

  /// Decodes strictly: two different commands must not be read as the same.
  private static String text(byte[] command) throws CharacterCodingException {
    String text = new String(command, StandardCharsets.UTF_8);
    // Invalid bytes become this character. The strict decoder is slow, so it looks only at texts
    // that contain it.
    return text.indexOf('\uFFFD') < 0
        ? text
        : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(command)).toString();
  }

  /// A quick check that excludes most other commands: only `keys` begins with `k`, and any verb may
  /// be quoted.
  static boolean mayBeKeys(byte[] command) {
    for (byte letter : command) {
      if (letter != ' ' && letter != '\t') {
        return letter == 'k' || letter == '"';
      }
    }
    return false;
  }

  /// The text as a whole number of 64 bits, or null.
  static @Nullable Long number(String text) {
    try {
      return NUMBER.matcher(text).matches() ? Long.valueOf(text) : null;
    } catch (NumberFormatException e) {
      return null; // 19 digits can still be too many.
    }
  }

  private static StoreCommand parse(CommandText text) {
    String verb = text.word();
    return switch (verb) {
      case null -> new NotUnderstood("the command is empty");
      case "put" -> put(text);
      case "get" -> get(text.words());
      case "del" -> del(text.words());
      case "cas" -> cas(text.words());
      case "incr" -> incr(text.words());
      case "keys" -> keys(text.words());
      default -> {
        String shown = verb.length() > 32 ? verb.substring(0, 32) + "…" : verb;
        yield new NotUnderstood(
            "the store has no command '" + shown + "' (put, get, del, cas, incr, keys)");
      }
    };
  }

  private static StoreCommand put(CommandText text) {
    String key = text.word();
    return key == null || text.atEnd()
        ? new NotUnderstood("put takes a key and a value: put K V")
        : new Put(key, text.rest());
  }

  private static StoreCommand get(List<String> words) {
    return words.size() == 1
        ? new Get(words.getFirst())
        : new NotUnderstood("get takes one key: get K");
  }

  private static StoreCommand del(List<String> words) {
    return words.size() == 1
        ? new Del(words.getFirst())
        : new NotUnderstood("del takes one key: del K");
  }

  private static StoreCommand cas(List<String> words) {
    return words.size() == 3
        ? new Cas(words.get(0), words.get(1), words.get(2))
        : new NotUnderstood("cas takes a key and two values: cas K OLD NEW");
  }

  private static StoreCommand incr(List<String> words) {
    if (words.isEmpty() || words.size() > 2) {
      return new NotUnderstood("incr takes a key and perhaps a number: incr K [N]");
    }
    Long by = words.size() == 1 ? Long.valueOf(1) : number(words.get(1));
    return by == null
        ? new NotUnderstood("incr takes a whole number of 64 bits, not '" + words.get(1) + "'")
        : new Incr(words.getFirst(), by);
  }

  private static StoreCommand keys(List<String> words) {
    return words.size() <= 1
        ? new Keys(words.isEmpty() ? "" : words.getFirst())
        : new NotUnderstood("keys takes one prefix at most: keys [PREFIX]");
  }
}
