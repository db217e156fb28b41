package io.raftctl.api;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The cut links of a node. Its JSON is the answer to `POST /v1/block` and `POST /v1/unblock`.
///
/// @param blocked whether all links are cut, in both directions
/// @param blockedLinks single directions, each as `FROM>TO`
/// @param undropped the nodes whose packets still pass; their links are cut inside the process
public record BlockedLinks(boolean blocked, List<String> blockedLinks, List<String> undropped) {
  /// Null if the JSON is not such an object.
  public static @Nullable BlockedLinks of(JsonObject json) {
    return json.isBoolean("blocked")
        ? new BlockedLinks(
            json.getBoolean("blocked"),
            Json.texts(json, "blockedLinks"),
            Json.texts(json, "undropped"))
        : null;
  }

  public JsonObject json() {
    JsonObject json = new JsonObject();
    json.put("blocked", blocked);
    json.put("blockedLinks", new JsonArray(blockedLinks));
    if (!undropped.isEmpty()) {
      json.put("undropped", new JsonArray(undropped));
    }
    return json;
  }
}
