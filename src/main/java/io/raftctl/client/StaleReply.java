package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import org.jspecify.annotations.Nullable;

/// The reply of one node, whose state may be old.
///
/// @param ok false for a negative reply
/// @param index the last entry that the node has applied
/// @param commitIndex the last entry that it knows to be committed
/// @param leaderSilentMillis the time since its last message from a leader; 0 if it leads, null if
///   none has arrived since its start
public record StaleReply(
    boolean ok,
    String reply,
    long index,
    long term,
    long commitIndex,
    @Nullable Long leaderSilentMillis) {
  /// Null if the JSON is not such an object.
  static @Nullable StaleReply of(JsonObject json) {
    if (!json.isBoolean("ok") || !json.isString("reply")) {
      return null;
    }
    return new StaleReply(
        json.getBoolean("ok"),
        json.getString("reply", ""),
        json.getLong("index"),
        json.getLong("term"),
        json.getLong("commitIndex"),
        Json.number(json, "leaderSilentMillis"));
  }
}
