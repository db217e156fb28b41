package io.raftctl.node.events;

import com.grack.nanojson.JsonWriter;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the small objects of [EventJson] as text.
///
/// [JsonWriter] takes 10 KB of new memory for each call, which is most of the cost of an event. So
/// [JsonWriter] writes only the strings that may need escapes.
public final class JsonLine {
  private JsonLine() {}

  /// @param value a value of a [com.grack.nanojson.JsonObject], or such an object
  public static void append(StringBuilder text, @Nullable Object value) {
    switch (value) {
      case String string when isPlain(string) -> text.append('"').append(string).append('"');
      case String string -> text.append(JsonWriter.string(string));
      case Map<?, ?> object -> {
        char before = '{';
        for (Map.Entry<?, ?> field : object.entrySet()) {
          append(text.append(before), field.getKey());
          append(text.append(':'), field.getValue());
          before = ',';
        }
        text.append(object.isEmpty() ? "{}" : "}");
      }
      case Collection<?> array -> {
        char before = '[';
        for (Object element : array) {
          append(text.append(before), element);
          before = ',';
        }
        text.append(array.isEmpty() ? "[]" : "]");
      }
      case null, default -> text.append(value); // A number, a truth value or null.
    }
  }

  private static boolean isPlain(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < ' ' || c > '~' || c == '"' || c == '\\' || c == '/') {
        return false;
      }
    }
    return true;
  }
}
