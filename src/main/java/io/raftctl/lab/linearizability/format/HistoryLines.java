package io.raftctl.lab.linearizability.format;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.lab.linearizability.History.FaultPeriod;
import io.raftctl.lab.linearizability.Operation;
import io.raftctl.lab.linearizability.Operation.Result;
import io.raftctl.lab.linearizability.Value;
import org.jspecify.annotations.Nullable;

/// Writes histories in raftctl's own format (docs/test/histories.md), one line for each operation
/// or fault. [JsonLines] reads these lines back unchanged.
public final class HistoryLines {
  private HistoryLines() {}

  /// @throws IllegalArgumentException if the client is not a number
  public static String line(Operation operation) {
    JsonObject line = new JsonObject();
    line.put("client", Long.parseLong(operation.client()));
    line.put("f", operation.function().word());
    if (!operation.key().isEmpty()) {
      line.put("key", operation.key());
    }
    put(line, "in", operation.in());
    put(line, "out", operation.out());
    line.put("call", operation.call());
    line.put("return", end(operation.end()));
    if (operation.result() == Result.REFUSED || operation.result() == Result.FAILED) {
      line.put("ok", false);
    }
    return JsonWriter.string(line);
  }

  public static String line(FaultPeriod fault) {
    JsonObject line = new JsonObject();
    line.put("fault", fault.what());
    line.put("begin", fault.begin());
    line.put("end", end(fault.end()));
    return JsonWriter.string(line);
  }

  private static @Nullable Long end(long end) {
    return end == Operation.OPEN ? null : end;
  }

  private static void put(JsonObject line, String field, Value value) {
    if (!value.isAbsent()) {
      line.put(field, json(value));
    }
  }

  private static @Nullable Object json(Value value) {
    return value.isList()
        ? new JsonArray(value.items().stream().map(HistoryLines::json).toList())
        : value.text();
  }
}
