package io.raftctl.api;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The access tokens of a cluster. Its JSON is the answer of the routes below `/v1/tokens`.
///
/// @param late ids of the nodes that did not confirm a change in time; empty if nothing was changed
public record TokenList(List<Token> tokens, List<String> late) {
  /// @param name the purpose or the owner; may be empty
  /// @param prefix the token gives access only to keys that begin with it; empty for all keys
  /// @param endMillis the time at which it expires, since 1970; 0 if it never does
  public record Token(String id, String name, List<String> roles, String prefix, long endMillis) {
    private static Token of(JsonObject json) {
      return new Token(
          json.getString("id", "?"),
          json.getString("name", ""),
          Json.texts(json, "roles"),
          json.getString("prefix", ""),
          json.getLong("expiresAtMillis"));
    }

    public JsonObject json() {
      JsonObject json =
          JsonData.of("id", id)
              .and("name", name)
              .and("roles", new JsonArray(roles))
              .and("prefix", prefix);
      if (endMillis != 0) {
        json.put("expiresAtMillis", endMillis);
      }
      return json;
    }
  }

  /// Null if the JSON is not such an object.
  public static @Nullable TokenList of(JsonObject json) {
    List<JsonObject> rows = Json.objects(json, "tokens");
    return rows == null
        ? null
        : new TokenList(rows.stream().map(Token::of).toList(), Json.texts(json, "late"));
  }

  public JsonObject json() {
    return JsonData.of("tokens", new JsonArray(tokens.stream().map(Token::json).toList()))
        .and("late", new JsonArray(late));
  }
}
