package io.raftctl.api;

import com.grack.nanojson.JsonObject;
import org.jspecify.annotations.Nullable;

/// A JSON object that is built in one expression. Its fields keep their order.
public final class JsonData extends JsonObject {
  private JsonData() {}

  public static JsonData of(String name, @Nullable Object value) {
    return new JsonData().and(name, value);
  }

  /// Adds a field to this object.
  public JsonData and(String name, @Nullable Object value) {
    put(name, value);
    return this;
  }
}
