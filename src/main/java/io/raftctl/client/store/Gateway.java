package io.raftctl.client.store;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/// The JSON of etcd's gateway (docs/use/etcd.md). It writes numbers as strings and bytes in base64,
/// and leaves out fields that are empty or 0.
final class Gateway {
  private Gateway() {}

  static JsonObject json(KeyRange keys) {
    return JsonData.of("key", Base64.getEncoder().encodeToString(keys.start().toArray()))
        .and("range_end", Base64.getEncoder().encodeToString(keys.end().toArray()));
  }

  static JsonObject json(Request.Range range, boolean stale) {
    JsonObject json = json(range.keys());
    json.put("revision", String.valueOf(range.revision()));
    json.put("limit", String.valueOf(range.limit()));
    json.put("keys_only", range.keysOnly());
    json.put("serializable", stale);
    return json;
  }

  static Stream<JsonObject> objects(JsonObject json, String field) {
    return Stream.ofNullable(Json.objects(json, field)).flatMap(List::stream);
  }

  static Bytes bytes(String base64) {
    return Bytes.wrap(Base64.getDecoder().decode(base64));
  }

  /// The newest revision of the node that has sent the reply.
  static long revision(JsonObject reply) {
    return number(reply.getObject("header", new JsonObject()), "revision");
  }

  static long number(JsonObject json, String field) {
    return Long.parseLong(json.getString(field, "0"));
  }
}
