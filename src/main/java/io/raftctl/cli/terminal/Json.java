package io.raftctl.cli.terminal;

import com.grack.nanojson.JsonObject;
import org.jspecify.annotations.Nullable;

/// A JSON object that is built in one expression. Its fields keep their order.
public final class Json extends JsonObject {
  private static final long serialVersionUID = 1;

  private Json() {}

  public static Json of(String name, @Nullable Object value) {
    return new Json().and(name, value);
  }

  /// Adds a field to this object.
  public Json and(String name, @Nullable Object value) {
    put(name, value);
    return this;
  }
}
