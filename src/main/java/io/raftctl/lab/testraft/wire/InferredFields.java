package io.raftctl.lab.testraft.wire;

import com.grack.nanojson.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// The fields whose meaning [FieldInference] has found. Messages get them again under the names of
/// Figure 2.
final class InferredFields {
  /// @param type of the messages that have the field
  /// @param yes the values that mean yes; empty unless the field is a flag or a status
  record Meaning(String type, Field field, String name, Set<Object> yes) {
    /// As in a file for `--names`.
    String line() {
      boolean isPlain = yes.isEmpty() || yes.equals(Set.of(true));
      return field.title
          + " = "
          + (isPlain
              ? name
              : yes.stream()
                  .map(value -> name + " == " + value)
                  .sorted()
                  .collect(Collectors.joining(", ")));
    }
  }

  /// Figure 2 has two reasons to refuse AppendEntries. A further status might be another kind of
  /// yes.
  private static final int REFUSALS_MAX = 2;

  private final FieldNames names;
  private final List<Meaning> meanings = new ArrayList<>();
  private final Set<Object> refusals = new HashSet<>();

  InferredFields(FieldNames names) {
    this.names = names;
  }

  void add(Meaning meaning) {
    meanings.add(meaning);
  }

  List<String> lines() {
    return meanings.stream().map(Meaning::line).map(Packet::excerpt).distinct().toList();
  }

  /// Whether some replies that count as refusals may be confirmations.
  boolean hasUnclearStatus() {
    return refusals.size() > REFUSALS_MAX;
  }

  Fields read(JsonObject body) {
    Fields fields = new Fields(EtcdMessages.translate(body), names);
    for (Meaning meaning : meanings) {
      if (meaning.type.equals(fields.type)) {
        apply(meaning, fields);
      }
    }
    return fields;
  }

  private void apply(Meaning meaning, Fields fields) {
    if (meaning.field == Field.ENTRY_TERM) {
      fields.entryTermName = meaning.name;
      return;
    }
    Object value = fields.unknown.remove(meaning.name);
    if (value != null && !meaning.yes.isEmpty()) {
      fields.values.put(meaning.field, meaning.yes.contains(value));
      if (meaning.field == Field.SUCCESS && !meaning.yes.contains(value) && !hasUnclearStatus()) {
        refusals.add(value);
      }
    } else if (value != null && meaning.field.fits(value)) {
      fields.values.put(meaning.field, value);
    }
  }
}
