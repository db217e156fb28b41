package io.raftctl.client;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import org.jspecify.annotations.Nullable;

/// The reply of the state machine to a read.
///
/// @param ok false for a negative reply, such as "not found"
/// @param index the last entry that the read saw
/// @param age null unless the read was stale
public record ReadReply(boolean ok, String reply, long index, long term, @Nullable Age age) {
  /// The known facts about the age of a stale reply.
  ///
  /// @param commitIndex the last entry that the node knows to be committed
  /// @param leaderSilentMillis the time since its last message from a leader; 0 if it leads, null
  ///   if none has arrived since its start
  public record Age(long commitIndex, @Nullable Long leaderSilentMillis) {}

  /// Null if the JSON is not such an object.
  static @Nullable ReadReply of(JsonObject json) {
    if (!json.isBoolean("ok") || !json.isString("reply")) {
      return null;
    }
    Age age =
        json.has("commitIndex")
            ? new Age(json.getLong("commitIndex"), Json.number(json, "leaderSilentMillis"))
            : null;
    return new ReadReply(
        json.getBoolean("ok"),
        json.getString("reply", ""),
        json.getLong("index"),
        json.getLong("term"),
        age);
  }

  /// Adds the fields that show which state the read saw.
  public JsonObject addPlace(JsonObject json) {
    json.put("index", index);
    json.put("term", term);
    if (age != null) {
      json.put("commitIndex", age.commitIndex);
      json.put("leaderSilentMillis", age.leaderSilentMillis);
    }
    return json;
  }
}
