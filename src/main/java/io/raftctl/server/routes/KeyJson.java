package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.JsonData;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.util.Base64;
import java.util.HexFormat;

/// Keys as JSON, for commands and for plain HTTP.
public final class KeyJson {
  private KeyJson() {}

  /// Adds a field with the bytes as text. If they are not valid UTF-8, they are encoded in Base64,
  /// and the field's name ends in `Base64`.
  public static void add(String field, Bytes bytes, JsonObject json) {
    String text = bytes.exactText();
    if (text != null) {
      json.put(field, text);
    } else {
      json.put(field + "Base64", Base64.getEncoder().encodeToString(bytes.toArray()));
    }
  }

  /// The id of a lease, as etcdctl prints it.
  public static String lease(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  /// @param keyOnly leaves out the value
  public static JsonObject of(KeyValue pair, boolean keyOnly) {
    JsonObject json = new JsonObject();
    add("key", pair.key(), json);
    if (!keyOnly) {
      add("value", pair.value(), json);
    }
    json.put("revision", pair.modRevision());
    json.put("createRevision", pair.createRevision());
    json.put("version", pair.version());
    if (pair.lease() != 0) {
      json.put("lease", lease(pair.lease()));
    }
    return json;
  }

  /// The type of a change: `put` or `delete`.
  public static String type(KeyValue change) {
    return change.isDeletion() ? "delete" : "put";
  }

  /// A change of a key. A deletion has no value.
  public static JsonObject change(KeyValue pair) {
    JsonObject json = JsonData.of("type", type(pair)).and("revision", pair.modRevision());
    add("key", pair.key(), json);
    if (!pair.isDeletion()) {
      json.putAll(of(pair, false));
    }
    return json;
  }
}
