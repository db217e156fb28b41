package io.raftctl.lab.testraft.sample;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import java.util.Set;

/// The operations of Maelstrom's key-value store, for [SampleRaft].
final class SampleStore {
  private SampleStore() {}

  static JsonData apply(JsonObject op, JsonObject state, Set<? extends Enum<?>> choices) {
    String key = op.get("key").toString();
    String type = op.getString("type");
    if (!type.equals("write") && !state.has(key)) {
      return error(20);
    }
    if (type.equals("read")) {
      return JsonData.of("type", "read_ok").and("value", state.get(key));
    }
    if (type.equals("cas")
        && !state.get(key).equals(op.get("from"))
        && !choices.contains(Bug.CAS_IGNORES_VALUE)) {
      return error(22);
    }
    state.put(key, op.get(type.equals("cas") ? "to" : "value"));
    return JsonData.of("type", type + "_ok");
  }

  static JsonData error(int code) {
    return JsonData.of("type", "error").and("code", code);
  }
}
