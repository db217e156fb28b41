package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.server.http.JsonRequest;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.access.AccessToken;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The details of an operator's act in the log of a node: the members, tokens, links or faults that
/// a request changes, as JSON in one line.
final class ActDetails {
  private static final String HASH = "hash";

  /// Only these fields are logged. A request may contain a secret in another one by mistake.
  private static final List<String> FIELDS =
      List.of(
          "target", "add", "promote", "remove", "id", "name", "roles", "prefix", "node", "from",
          "to");

  private static final List<String> NUMBERS = List.of("delayMillis", "forMillis");

  private static final List<String> OTHER_FIELDS =
      List.of(HASH, "vote", "requestId", "timeoutMillis");

  /// The parameters of `/disk` and `/clock`.
  private static final List<String> PARAMETERS =
      List.of("failSyncAt", "slowSyncMillis", "full", "jumpMillis", "rate", "heal");

  private ActDetails() {}

  /// @return an empty text if the request has no details
  static String of(RouteRequest request) {
    JsonObject details = new JsonObject();
    for (Map.Entry<String, String> parameter : request.query().entrySet()) {
      if (PARAMETERS.contains(parameter.getKey())) {
        details.put(parameter.getKey(), parameter.getValue());
      }
    }
    try {
      addFields(request.body(), details);
    } catch (RequestException e) {
      // The route refuses this body, or ignores it.
    }
    // The writer escapes control characters and the line separators of Unicode.
    return details.isEmpty() ? "" : JsonWriter.string(details);
  }

  private static void addFields(byte[] body, JsonObject details) {
    List<String> known = Stream.of(FIELDS, NUMBERS, OTHER_FIELDS).flatMap(List::stream).toList();
    JsonRequest json = JsonRequest.parse(body, known);
    String hash = json.string(HASH);
    if (hash != null && AccessToken.isHash(hash)) {
      details.put("id", AccessToken.idOf(hash));
    }
    for (String name : FIELDS) {
      String value = json.string(name);
      if (value != null && !value.isEmpty()) {
        details.put(name, value);
      }
    }
    for (String name : NUMBERS) {
      Long value = json.number(name, 0);
      if (value != null) {
        details.put(name, value);
      }
    }
  }
}
