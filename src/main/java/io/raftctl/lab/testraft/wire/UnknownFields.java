package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Remembers the fields that were not recognized, and guesses which field of Figure 2 each one is.
public final class UnknownFields {
  /// The fields of each RPC.
  private static final List<List<Field>> RPCS =
      List.of(
          List.of(Field.TERM, Field.LAST_INDEX, Field.LAST_TERM),
          List.of(Field.GRANTED),
          List.of(
              Field.PREVIOUS_INDEX,
              Field.PREVIOUS_TERM,
              Field.ENTRIES,
              Field.COMMIT,
              Field.ENTRY_TERM),
          List.of(Field.SUCCESS));

  /// A program with random names must not fill the memory.
  private static final int NAMES_MAX = 200;

  /// @param line for the file of `--names`
  /// @param message one of the program's messages that has the field
  public record Guess(String line, String message) {}

  /// @param others the recognized fields of its message
  private record Unknown(
      String name, Object value, Set<Field> others, boolean isInEntry, String message) {}

  private final Set<Field> recognized = EnumSet.noneOf(Field.class);
  private final Map<String, Unknown> unknown = new TreeMap<>();

  /// @param entry the fields of the message's first entry; none if it has no entries
  void add(JsonObject body, Fields message, Fields entry) {
    message.values.keySet().stream()
        .filter(field -> field != Field.ENTRY_TERM)
        .forEach(recognized::add);
    if (entry.has(Field.ENTRY_TERM)) {
      recognized.add(Field.ENTRY_TERM);
    }
    message.unknown.forEach((name, value) -> add(name, value, message, false, body));
    entry.unknown.forEach((name, value) -> add(name, value, message, true, body));
  }

  private void add(String name, Object value, Fields message, boolean isInEntry, JsonObject body) {
    String key = message.type + " " + isInEntry + " " + name;
    if (unknown.size() < NAMES_MAX && !unknown.containsKey(key) && !"".equals(value)) {
      String shown = Packet.longExcerpt(JsonWriter.string(body));
      unknown.put(key, new Unknown(name, value, message.values.keySet(), isInEntry, shown));
    }
  }

  boolean hasAll() {
    return RPCS.stream().allMatch(recognized::containsAll);
  }

  /// Whether any message has had the field with this name of Figure 2.
  public boolean isRecognized(String title) {
    return recognized.stream().anyMatch(field -> field.title.equals(title));
  }

  /// For each missing field, the unknown one of its type that fits best: first by the other fields
  /// of its message, and then by its name.
  public List<Guess> guesses() {
    List<Guess> guesses = new ArrayList<>();
    List<Unknown> left = new ArrayList<>(unknown.values());
    for (List<Field> rpc : RPCS) {
      for (Field field : rpc.stream().filter(each -> !recognized.contains(each)).toList()) {
        left.stream()
            .filter(each -> field.fits(each.value) && each.isInEntry == (field == Field.ENTRY_TERM))
            .max(
                Comparator.comparingLong(
                        (Unknown each) -> rpc.stream().filter(each.others::contains).count())
                    .thenComparingDouble(each -> similarity(each.name, field.title)))
            .ifPresent(best -> {
              left.remove(best);
              guesses.add(new Guess(field.title + " = " + Packet.excerpt(best.name), best.message));
            });
      }
    }
    return guesses;
  }

  /// The share of the letter pairs of both names that they have in common.
  static double similarity(String name, String title) {
    String own = FieldNames.plain(name);
    String wanted = FieldNames.plain(title);
    long common =
        IntStream.range(1, own.length())
            .filter(end -> wanted.contains(own.substring(end - 1, end + 1)))
            .count();
    return (double) common / (own.length() + wanted.length());
  }
}
