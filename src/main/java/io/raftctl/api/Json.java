package io.raftctl.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import java.util.ArrayList;
import java.util.List;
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

  /// The elements of an array as text; empty if there is no array.
  public static List<String> texts(JsonObject object, String key) {
    List<String> texts = new ArrayList<>();
    for (Object element : object.getArray(key, new JsonArray())) {
      texts.add(String.valueOf(element));
    }
    return texts;
  }

  /// The elements of an array of objects; null if there is no such array.
  public static @Nullable List<JsonObject> objects(JsonObject object, String key) {
    JsonArray array = object.getArray(key);
    return array == null || !array.stream().allMatch(JsonObject.class::isInstance)
        ? null
        : array.stream().map(JsonObject.class::cast).toList();
  }
}
