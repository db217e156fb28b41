package io.raftctl.server.http;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.RequestId;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The body of a request, which is one flat JSON object. Unknown fields are refused.
public final class JsonRequest {

  private final JsonObject fields;

  public JsonRequest(JsonObject fields) {
    this.fields = fields;
  }

  /// @param known the fields that the route knows; an empty body counts as an object without fields
  public static JsonRequest parse(byte[] body, List<String> known) {
    if (body.length == 0) {
      return new JsonRequest(new JsonObject());
    }
    String text = text(body);
    List<String> names = names(text);
    JsonObject fields;
    try {
      fields = JsonParser.object().from(text);
    } catch (JsonParserException e) {
      String where = "line " + e.getLinePosition() + ", column " + e.getCharPosition();
      throw RequestException.invalid("the body is not a JSON object; see " + where);
    }
    for (String name : fields.keySet()) {
      if (!known.contains(name)) {
        throw RequestException.invalid(
            "unknown field '%s'; the fields are %s".formatted(name, String.join(", ", known)));
      }
    }
    SortedSet<String> seen = new TreeSet<>();
    for (String name : names) {
      if (!seen.add(name)) {
        throw RequestException.invalid("the field '" + name + "' is given twice");
      }
    }
    if (seen.size() > fields.size()) {
      throw RequestException.invalid("a field is given twice, once with escapes in its name");
    }
    return new JsonRequest(fields);
  }

  private static String text(byte[] body) {
    try {
      return TextReader.text(body, "the body");
    } catch (IOException e) {
      throw RequestException.invalid(String.valueOf(e.getMessage()));
    }
  }

  /// The names of all fields, repeated ones included. The parser keeps only the last field of each
  /// name.
  ///
  /// The parser recurses for each nested object or array, so a hostile body could exhaust the
  /// stack. Nested objects and arrays are refused here.
  private static List<String> names(String text) {
    List<String> names = new ArrayList<>();
    int quote = -1;
    int depth = 0;
    String last = "";
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (quote >= 0) {
        if (c == '\\') {
          i++;
        } else if (c == '"') {
          last = text.substring(quote + 1, i);
          quote = -1;
        }
      } else if (c == '"') {
        quote = i;
      } else if (c == ':') {
        names.add(last);
      } else if ((c == '{' || c == '[') && ++depth > 1) {
        throw RequestException.invalid("the body must be one JSON object without nested values");
      }
    }
    return names;
  }

  /// The text of the field, or null if it is missing.
  public @Nullable String string(String name) {
    Object value = fields.get(name);
    if (value == null || value instanceof String) {
      return (String) value;
    }
    throw RequestException.invalid("'" + name + "' must be a string");
  }

  /// The comma-separated words of the field; empty if it is missing.
  public List<String> words(String name) {
    String text = string(name);
    return text == null || text.isBlank()
        ? List.of()
        : Arrays.stream(text.split(",", -1)).map(String::strip).toList();
  }

  /// The words of the field as `NAME=VALUE`.
  public SortedMap<String, String> pairs(String name) {
    TreeMap<String, String> pairs = new TreeMap<>();
    for (String word : words(name)) {
      int equals = word.indexOf('=');
      if (equals < 0 || pairs.put(word.substring(0, equals), word.substring(equals + 1)) != null) {
        throw RequestException.invalid("'" + name + "' must be ID=HOST:PORT, each id once");
      }
    }
    return pairs;
  }

  /// The whole number of the field, or null if it is missing.
  public @Nullable Long number(String name, long min) {
    Object value = fields.get(name);
    if (value == null) {
      return null;
    }
    boolean whole = value instanceof Integer || value instanceof Long;
    long number = whole ? ((Number) value).longValue() : min - 1;
    if (number < min) {
      throw RequestException.invalid("'" + name + "' must be a whole number from " + min + " on");
    }
    return number;
  }

  /// The milliseconds of the field, or null if it is missing.
  public @Nullable Duration millis(String name, long min, Duration max) {
    Long millis = number(name, min);
    if (millis != null && millis > max.toMillis()) {
      throw RequestException.invalid("'" + name + "' may be at most " + max.toMillis());
    }
    return millis == null ? null : Duration.ofMillis(millis);
  }

  /// The boolean of the field; false if it is missing.
  public boolean flag(String name) {
    Object value = fields.getOrDefault(name, false);
    if (value instanceof Boolean flag) {
      return flag;
    }
    throw RequestException.invalid("'" + name + "' must be true or false");
  }

  /// The command, from UTF-8 text or from base64.
  public byte[] command() {
    String text = string("command");
    String base64 = string("commandBase64");
    if ((text == null) == (base64 == null)) {
      throw RequestException.invalid("give either 'command' or 'commandBase64'");
    }
    return text != null ? utf8(text) : decoded(String.valueOf(base64));
  }

  private static byte[] utf8(String text) {
    try {
      ByteBuffer bytes = StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(text));
      byte[] command = new byte[bytes.remaining()];
      bytes.get(command);
      return command;
    } catch (CharacterCodingException e) {
      throw RequestException.invalid(
          "'command' is not valid Unicode; send its bytes as 'commandBase64'");
    }
  }

  private static byte[] decoded(String base64) {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw RequestException.invalid("'commandBase64' is not base64");
    }
  }

  /// The request id, or null if the node is to choose one.
  public @Nullable RequestId requestId() {
    String text = string("requestId");
    return text == null ? null : RequestException.parse(() -> RequestId.parse(text));
  }

  /// The consistency of a read; linearizable by default.
  public Consistency consistency() {
    String text = string("consistency");
    return switch (text == null ? "linearizable" : text) {
      case "linearizable" -> Consistency.LINEARIZABLE;
      case "lease" -> Consistency.LEASE;
      case "stale" -> Consistency.STALE;
      default ->
          throw RequestException.invalid("'consistency' must be linearizable, lease or stale");
    };
  }

  public Duration timeout() {
    Object value = fields.get("timeoutMillis");
    if (value == null) {
      return Limits.TIMEOUT_DEFAULT;
    }
    if (value instanceof Integer millis && millis >= 1 && millis <= Limits.TIMEOUT_MAX.toMillis()) {
      return Duration.ofMillis(millis);
    }
    throw RequestException.invalid(
        "'timeoutMillis' must be a whole number from 1 to " + Limits.TIMEOUT_MAX.toMillis());
  }

  /// The node that the field names, or null if it is missing.
  public @Nullable NodeId node(String name) {
    String text = string(name);
    return text == null ? null : RequestException.parse(() -> new NodeId(text));
  }
}
