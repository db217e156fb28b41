package io.raftctl.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import org.jspecify.annotations.Nullable;

/// Reads JSON from an untrusted source.
public final class Json {
  private Json() {}

  /// The bytes as a JSON object, or null if they are not one.
  public static @Nullable JsonObject object(byte[] bytes) {
    return object(new String(bytes, UTF_8));
  }

  /// The text as a JSON object, or null if it is not one.
  public static @Nullable JsonObject object(String text) {
    try {
      return JsonParser.object().from(text);
    } catch (JsonParserException | StackOverflowError e) {
      return null; // The parser is recursive, so deeply nested input can exhaust the stack.
    }
  }

  /// The value of a number, or null if there is none.
  public static @Nullable Long number(JsonObject object, String key) {
    return object.get(key) instanceof Number number ? number.longValue() : null;
  }
}
