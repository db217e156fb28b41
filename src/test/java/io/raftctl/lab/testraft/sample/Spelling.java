package io.raftctl.lab.testraft.sample;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Translates between the messages of [SampleRaft] and their form on the wire.
record Spelling(Set<? extends Enum<?>> traits) {
  private static final List<String> ENVELOPE =
      List.of("type", "msg_id", "in_reply_to", "persister");
  private static final List<String> INDEXES =
      List.of("prev_log_index", "match_index", "last_log_index", "leader_commit");
  private static final List<String> NUMBERS =
      List.of("term", "prev_log_term", "last_log_term", "retry_at", "included", "included_term");
  private static final List<String> FLAGS = List.of("success", "vote_granted");

  JsonObject write(JsonObject body) {
    JsonObject wire = new JsonObject();
    JsonObject fields = traits.contains(Trait.NESTED) ? new JsonObject() : wire;
    if (traits.contains(Trait.ONE_STRUCT)) {
      Stream.concat(INDEXES.stream(), NUMBERS.stream()).forEach(it -> fields.put(name(it), 0));
      FLAGS.forEach(it -> fields.put(name(it), false));
    }
    body.forEach((field, value) -> {
      if (!ENVELOPE.contains(field)) {
        fields.put(
            name(field),
            INDEXES.contains(field) ? (Object) (body.getInt(field) + offset(field)) : value);
      } else if (!traits.contains(Trait.NO_IN_REPLY_TO)) {
        wire.put(field, value);
      }
    });
    if (traits.contains(Trait.OWN_FIELDS)) {
      fields.computeIfPresent(name("success"), (_, yes) -> yes.equals(true) ? "fine" : "no");
    }
    if (traits.contains(Trait.OMITS_ZEROS)) {
      fields.values().removeIf(List.of(0, false, List.of())::contains);
    }
    if (traits.contains(Trait.NESTED)) {
      wire.put("payload", fields);
    }
    wire.put("type", own(body.getString("type")));
    return wire;
  }

  JsonObject read(JsonObject wire) {
    JsonObject fields = wire.getObject("payload", wire);
    JsonObject body =
        JsonData.of("type", own(wire.getString("type")))
            .and("msg_id", wire.getInt("msg_id"))
            .and("in_reply_to", wire.getInt("in_reply_to"));
    INDEXES.forEach(it -> body.put(it, fields.getInt(name(it)) - offset(it)));
    Stream.of(NUMBERS, FLAGS, List.of("entries", "state"))
        .flatMap(List::stream)
        .forEach(it -> body.put(it, fields.get(name(it))));
    body.replace("success", "fine", true);
    return body;
  }

  private int offset(String field) {
    int base = traits.contains(Trait.ZERO_BASED) ? -1 : traits.contains(Trait.DUMMY_ENTRY) ? 1 : 0;
    return base + (traits.contains(Trait.LENGTHS) && INDEXES.indexOf(field) >= 2 ? 1 : 0);
  }

  private String name(String field) {
    if (traits.contains(Trait.OWN_FIELDS)
        && field.matches("(prev|last|leader|vote)_.*|entries|success")) {
      return new StringBuilder(field).reverse().toString();
    }
    if (field.equals("success") && traits.contains(Trait.ACCEPTED)) {
      return "accepted";
    }
    boolean isPascal = traits.contains(Trait.PASCAL_CASE);
    if (!isPascal && !traits.contains(Trait.CAMEL_CASE)) {
      return own(field);
    }
    StringBuilder name = new StringBuilder();
    for (String word : field.split("_", -1)) {
      name.append(
              name.isEmpty() && !isPascal ? word.charAt(0) : Character.toUpperCase(word.charAt(0)))
          .append(word.substring(1));
    }
    return own(name.toString());
  }

  private String own(String name) {
    return traits.contains(Trait.OWN_NAMES) ? new StringBuilder(name).reverse().toString() : name;
  }
}
