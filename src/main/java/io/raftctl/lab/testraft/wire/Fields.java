package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The fields of Figure 2 in one JSON object. They may stand in nested objects; outer ones win.
final class Fields {
  static final Pattern OF_CLIENT = Pattern.compile("(read|write|cas)(_ok)?|error");

  /// The usual names for the id of a node.
  private static final Pattern NODE_ID =
      Pattern.compile("(leader|candidate|node|server|sender|peer|follower)(id|idx)?|id|me|from");

  private static final int DEPTH_MAX = 3;
  private static final List<String> TYPES = List.of("type", "kind", "rpc", "method", "msgtype");
  private static final List<String> ENVELOPE = List.of("msgid", "inreplyto");
  private static final List<Object> ZEROS = List.of(0, false, "", List.of());

  /// The place of a field's value.
  private record Source(String name, int depth) {
    boolean isNameOf(Field field) {
      return FieldNames.plain(name).equals(FieldNames.plain(field.title));
    }
  }

  private final FieldNames names;
  private final Map<Field, Source> sources = new EnumMap<>(Field.class);

  /// The fields that have two readings, each with both names.
  final Map<Field, String> ambiguous = new EnumMap<>(Field.class);

  /// The values that are no field of Figure 2, by their names.
  final Map<String, Object> unknown = new TreeMap<>();

  final Map<Field, Object> values = new EnumMap<>(Field.class);

  /// The type as the program writes it, and the names of all fields that are true.
  String type = "";

  final TreeSet<String> flags = new TreeSet<>();
  boolean hasSnapshot;

  /// The inferred name of the term in an entry; empty if it has a usual name.
  String entryTermName = "";

  Fields(JsonObject json, FieldNames names) {
    this.names = names;
    collect(json, "", 1);
    // A program with one struct for all messages sends the unused fields as zeros.
    if (has(Field.PREVIOUS_TERM) && has(Field.LAST_TERM) && isAnswer()) {
      values.values().removeIf(ZEROS::contains);
    }
    if (usesVoteNamesInAppend()) {
      values.put(Field.PREVIOUS_INDEX, values.remove(Field.LAST_INDEX));
      values.put(Field.PREVIOUS_TERM, values.remove(Field.LAST_TERM));
    }
  }

  /// Some programs use RequestVote's names in AppendEntries too. That is certain only if no other
  /// number could be the index.
  private boolean usesVoteNamesInAppend() {
    return has(Field.LAST_INDEX)
        && has(Field.LAST_TERM)
        && has(Field.COMMIT)
        && !has(Field.PREVIOUS_INDEX)
        && !has(Field.PREVIOUS_TERM)
        && !isAnswer()
        && FieldNames.plain(type).contains("append")
        && unknown.values().stream().noneMatch(Number.class::isInstance);
  }

  private void collect(JsonObject json, String parent, int depth) {
    for (String name : json.keySet()) {
      add(parent, new Source(name, depth), Objects.requireNonNullElse(json.get(name), ""));
    }
    for (String name : json.keySet()) {
      if (json.get(name) instanceof JsonObject inner && depth < DEPTH_MAX) {
        type += json.size() == 1 && !has(Field.TERM) ? " " + name : ""; // {"RequestVote": {...}}
        collect(inner, name, depth + 1);
      }
    }
  }

  private void add(String parent, Source source, Object value) {
    String name = FieldNames.plain(source.name);
    // The type of a client's request inside an RPC is not the type of the message.
    if (TYPES.contains(name) && (parent.isEmpty() || !OF_CLIENT.matcher("" + value).matches())) {
      type = (type + " " + value).strip();
    }
    if (value.equals(true)) {
      flags.add(name);
    } else if (value instanceof String text && names.fields(text).contains(Field.PRE_VOTE)) {
      values.put(Field.PRE_VOTE, true);
    }
    hasSnapshot |= (name.contains("snap") || name.contains("include")) && !ZEROS.contains(value);
    Map<Field, Boolean> answers = names.answers(name, value);
    if (answers.size() > 1) { // Both replies have this status.
      answers.remove(FieldNames.plain(type).contains("vote") ? Field.SUCCESS : Field.GRANTED);
    }
    answers.forEach((field, isYes) -> choose(field, source, isYes));
    List<Field> meant =
        Stream.concat(names.fields(name).stream(), names.fields(parent + name).stream())
            .filter(field -> field.fits(value))
            .toList();
    meant.forEach(field -> choose(field, source, value));
    if (meant.isEmpty()
        && !TYPES.contains(name)
        && !ENVELOPE.contains(name)
        && !NODE_ID.matcher(name).matches()) {
      unknown.put(source.name, value);
    }
  }

  /// If several names of one object fit a field, the name of Figure 2 wins, and then a value that
  /// is not an unused zero. A flag that is false may be in use, so two different flags are
  /// ambiguous.
  private void choose(Field field, Source source, Object value) {
    Source rival = sources.get(field);
    if (rival != null && (rival.depth != source.depth || rival.isNameOf(field))) {
      return;
    }
    Object old = values.get(field);
    boolean isFlag = value instanceof Boolean;
    if (rival == null || source.isNameOf(field) || (!isFlag && ZEROS.contains(old))) {
      sources.put(field, source);
      values.put(field, value);
      ambiguous.remove(field);
    } else if (!value.equals(old) && (isFlag || !ZEROS.contains(value))) {
      ambiguous.put(field, rival.name + " or " + source.name);
    }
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
    if (entry instanceof JsonObject json && json.has(entryTermName)) {
      return json.getLong(entryTermName);
    }
    return entry instanceof JsonObject json ? new Fields(json, names).term(Field.ENTRY_TERM) : 0;
  }
}
