package io.raftctl.server.live;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonParser;
import com.grack.nanojson.JsonParserException;
import io.raftctl.api.Address;
import io.raftctl.api.SingleRequest;
import io.raftctl.security.ClientCredentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Follows `GET /v1/events` as a browser does, and merges the reported states of each node.
final class EventReader implements AutoCloseable {
  private final HttpURLConnection connection;

  // Guarded by this.
  private final List<JsonObject> events = new ArrayList<>();
  private final Map<String, JsonObject> states = new TreeMap<>();
  private String lastId = "";
  private boolean ended;

  /// @param lastId the last event of an earlier connection, or an empty text
  EventReader(Address address, String query, String lastId) throws IOException {
    this.connection =
        SingleRequest.open(address.toString(), ClientCredentials.NONE, "/v1/events" + query);
    if (!lastId.isEmpty()) {
      connection.setRequestProperty("Last-Event-ID", lastId);
    }
    Thread _ = Thread.ofVirtual().start(this::run);
  }

  private void run() {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
      String id = "";
      boolean named = false;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith("id: ")) {
          id = line.substring("id: ".length());
        } else if (line.startsWith("event: ")) {
          named = true;
        } else if (line.startsWith("data: ") && !named) {
          take(JsonParser.object().from(line.substring("data: ".length())), id);
        } else if (line.isEmpty()) {
          named = false;
        }
      }
    } catch (IOException | JsonParserException e) {
      // The test sees that no more events come.
    }
    synchronized (this) {
      ended = true;
    }
  }

  private synchronized void take(JsonObject event, String id) {
    events.add(event);
    lastId = id;
    if (event.has("now")) {
      states
          .computeIfAbsent(event.getString("node"), _ -> new JsonObject())
          .putAll(event.getObject("now"));
    }
  }

  synchronized List<JsonObject> events() {
    return List.copyOf(events);
  }

  boolean has(Predicate<JsonObject> event) {
    return events().stream().anyMatch(event);
  }

  /// The state of a node by all events so far.
  synchronized JsonObject state(String node) {
    return new JsonObject(states.getOrDefault(node, new JsonObject()));
  }

  synchronized String lastId() {
    return lastId;
  }

  synchronized boolean ended() {
    return ended;
  }

  @Override
  public void close() {
    connection.disconnect();
  }
}
