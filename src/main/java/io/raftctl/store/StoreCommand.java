package io.raftctl.store;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Lease;
import io.raftctl.store.request.Request;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A text command of the store, translated to a typed request as far as one can express it.
sealed interface StoreCommand {
  /// `put`, `get`, `del` or `cas`.
  record Operation(Request.Operation request) implements StoreCommand {}

  /// A put whose value depends on the old one.
  ///
  /// @param ttlSeconds the time to live of a new key; 0 for none
  record Incr(Bytes key, long by, long ttlSeconds) implements StoreCommand {
    /// Also the reply to a time to live, in a log whose formats do not allow one.
    static final String USAGE = "incr takes a key and perhaps a number: incr K [N]";
  }

  /// A range in the order of release 0.1.0.
  record Keys(Bytes prefix) implements StoreCommand {}

  /// Any other bytes. They are a legal command of the log, with an error as the reply.
  ///
  /// @param why one line, without the words "not understood"
  record NotUnderstood(String why) implements StoreCommand {}

  /// Whole numbers in ASCII digits; `Long.parseLong` alone would accept other alphabets' digits.
  Pattern NUMBER = Pattern.compile("-?[0-9]{1,19}");

  Pattern TTL = Pattern.compile("([1-9][0-9]{0,7})([smhd])");

  /// Never throws: invalid bytes give [NotUnderstood].
  static StoreCommand parse(byte[] command) {
    Request.Put put = CommandText.plainPut(command);
    if (put != null) {
      return new Operation(put);
    }
    // Decodes strictly: two different commands must not be read as the same.
    String text = Bytes.wrap(command).exactText();
    try {
      return text == null
          ? new NotUnderstood("the command is not UTF-8")
          : parse(new CommandText(text));
    } catch (IllegalArgumentException e) {
      return new NotUnderstood(String.valueOf(e.getMessage()));
    }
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
        : new Operation(Request.Put.of(Bytes.of(key), Bytes.of(text.rest())));
  }

  private static StoreCommand get(List<String> words) {
    return words.size() == 1
        ? new Operation(Request.Range.of(key(words)))
        : new NotUnderstood("get takes one key: get K");
  }

  private static StoreCommand del(List<String> words) {
    return words.size() == 1
        ? new Operation(new Request.DeleteRange(key(words), false))
        : new NotUnderstood("del takes one key: del K");
  }

  private static StoreCommand cas(List<String> words) {
    if (words.size() != 3) {
      return new NotUnderstood("cas takes a key and two values: cas K OLD NEW");
    }
    KeyRange key = key(words);
    Request.Compare isOld =
        new Request.Compare(
            key, Request.Target.VALUE, Request.Relation.EQUAL, 0, Bytes.of(words.get(1)));
    Request.Put put = Request.Put.of(key.start(), Bytes.of(words.get(2)));
    return new Operation(
        new Request.Txn(List.of(isOld), List.of(put), List.of(Request.Range.of(key))));
  }

  private static KeyRange key(List<String> words) {
    return KeyRange.key(Bytes.of(words.getFirst()));
  }

  private static StoreCommand incr(List<String> all) {
    boolean hasOption = all.size() >= 3 && all.get(all.size() - 2).equals("--ttl");
    long ttlSeconds = hasOption ? ttlSeconds(all.getLast()) : 0;
    List<String> words = ttlSeconds > 0 ? all.subList(0, all.size() - 2) : all;
    if (words.isEmpty() || words.size() > 2) {
      return new NotUnderstood(Incr.USAGE);
    }
    Long by = words.size() == 1 ? Long.valueOf(1) : number(words.get(1));
    if (by == null && hasOption) {
      return new NotUnderstood(Incr.USAGE); // All releases must give the same reply.
    }
    return by == null
        ? new NotUnderstood("incr takes a whole number of 64 bits, not '" + words.get(1) + "'")
        : new Incr(Bytes.of(words.getFirst()), by, ttlSeconds);
  }

  /// 0 if the text is not a time that a lease can have.
  private static long ttlSeconds(String text) {
    Matcher parts = TTL.matcher(text);
    if (!parts.matches()) {
      return 0;
    }
    TimeUnit unit =
        switch (parts.group(2)) {
          case "s" -> TimeUnit.SECONDS;
          case "m" -> TimeUnit.MINUTES;
          case "h" -> TimeUnit.HOURS;
          default -> TimeUnit.DAYS;
        };
    long seconds = unit.toSeconds(Long.parseLong(parts.group(1)));
    return seconds <= Lease.TTL_SECONDS_MAX ? seconds : 0;
  }

  private static StoreCommand keys(List<String> words) {
    return words.size() <= 1
        ? new Keys(Bytes.of(words.isEmpty() ? "" : words.getFirst()))
        : new NotUnderstood("keys takes one prefix at most: keys [PREFIX]");
  }
}
