package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The fields of Figure 2 in one JSON object. They may stand in nested objects; outer ones win.
final class Fields {
  static final Pattern OF_CLIENT = Pattern.compile("(read|write|cas)(_ok)?|error");
  private static final int DEPTH_MAX = 3;
  private static final List<String> TYPES = List.of("type", "kind", "rpc", "method", "msgtype");
  private static final List<Object> ZEROS = List.of(0, false, "", List.of());

  private final FieldNames names;
  final Map<Field, Object> values = new EnumMap<>(Field.class);

  /// The type as the program writes it, and the names of all fields that are true.
  String type = "";

  final TreeSet<String> flags = new TreeSet<>();
  boolean hasSnapshot;

  Fields(JsonObject json, FieldNames names) {
    this.names = names;
    collect(json, "", 1);
    // A program with one struct for all messages sends the unused fields as zeros.
    if (has(Field.PREVIOUS_TERM) && has(Field.LAST_TERM) && isAnswer()) {
      values.values().removeIf(ZEROS::contains);
    }
  }

  private void collect(JsonObject json, String parent, int depth) {
    for (String name : json.keySet()) {
      add(parent, FieldNames.plain(name), Objects.requireNonNullElse(json.get(name), ""));
    }
    for (String name : json.keySet()) {
      if (json.get(name) instanceof JsonObject inner && depth < DEPTH_MAX) {
        type += json.size() == 1 && !has(Field.TERM) ? " " + name : ""; // {"RequestVote": {...}}
        collect(inner, name, depth + 1);
      }
    }
  }

  private void add(String parent, String name, Object value) {
    // The type of a client's request inside an RPC is not the type of the message.
    if (TYPES.contains(name) && (parent.isEmpty() || !OF_CLIENT.matcher("" + value).matches())) {
      type = (type + " " + value).strip();
    }
    if (value.equals(true)) {
      flags.add(name);
    } else if (value instanceof String text && names.fields(text).contains(Field.PRE_VOTE)) {
      values.put(Field.PRE_VOTE, true);
    }
    hasSnapshot |= (name.contains("snap") || name.contains("included")) && !ZEROS.contains(value);
    Stream.concat(names.fields(name).stream(), names.fields(parent + name).stream())
        .filter(field -> fits(field, value))
        .forEach(field -> values.putIfAbsent(field, value));
  }

  private static boolean fits(Field field, Object value) {
    return switch (field) {
      case GRANTED, SUCCESS, PRE_VOTE -> value instanceof Boolean;
      case ENTRIES -> value instanceof List;
      default -> value instanceof Number;
    };
  }

  boolean has(Field field) {
    return values.containsKey(field);
  }

  boolean isAnswer() {
    return has(Field.GRANTED) || has(Field.SUCCESS);
  }

  boolean isTrue(Field field) {
    return Objects.equals(values.get(field), true);
  }

  long number(Field field, long otherwise) {
    return values.get(field) instanceof Number number ? number.longValue() : otherwise;
  }

  /// Programs write "no term" as 0, as -1, or not at all.
  long term(Field field) {
    return Math.max(0, number(field, 0));
  }

  List<?> entries() {
    return (List<?>) values.getOrDefault(Field.ENTRIES, List.of());
  }

  /// The term of an entry, which is an object or a pair such as `[term, command]`; 0 if it has
  /// none.
  long termOf(Object entry) {
    if (entry instanceof List<?> parts) {
      List<?> numbers = parts.stream().filter(Number.class::isInstance).toList();
      return numbers.size() == 1 ? Math.max(0, ((Number) numbers.getFirst()).longValue()) : 0;
    }
    return entry instanceof JsonObject json ? new Fields(json, names).term(Field.ENTRY_TERM) : 0;
  }
}
