package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// A committed entry of the log.
///
/// @param kind `command`, `no-op` (the first entry of a leader's term), `configuration`, `cancel`,
///   `tokens`, or a kind of a newer version
/// @param requestId the request that submitted it, or null
/// @param command the client's bytes; empty for other kinds
/// @param text the command as text; null if it is no text, and for other kinds
/// @param description other content in words; empty if there is none
/// @param applied whether the command, or the change of tokens, was applied; null if the node
///   cannot know, and for other kinds
public record LogEntry(
    long index,
    long term,
    String kind,
    @Nullable String requestId,
    byte[] command,
    @Nullable String text,
    String description,
    @Nullable Boolean applied) {

  /// The kind of an entry that holds a client's command.
  public static final String COMMAND = "command";

  /// Null if the JSON is not such an object.
  public static @Nullable LogEntry of(@Nullable JsonObject json) {
    Long index = json == null ? null : Json.number(json, "index");
    if (json == null || index == null) {
      return null;
    }
    String text = json.getString("command");
    String base64 = json.getString("commandBase64", "");
    try {
      byte[] command = text == null ? Base64.getDecoder().decode(base64) : text.getBytes(UTF_8);
      return new LogEntry(
          index,
          json.getLong("term"),
          json.getString("kind", COMMAND),
          json.getString("requestId"),
          command,
          text,
          json.getString("description", ""),
          json.isBoolean("applied") ? json.getBoolean("applied") : null);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
