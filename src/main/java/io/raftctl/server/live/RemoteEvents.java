package io.raftctl.server.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.api.SingleRequest;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.NodeReport;
import io.raftctl.node.events.Purpose;
import io.raftctl.security.ClientCredentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The events of a node at another address, read from its `GET /v1/events`.
///
/// Nodes of earlier releases do not have this route. From these nodes it reads the status, twice a
/// second.
final class RemoteEvents implements EventSource {
  private static final int CONNECT_MILLIS_MAX = 1000;

  /// A node sends its time at short intervals, even if it has no new events.
  private static final int SILENCE_MILLIS_MAX = 2000;

  private static final long STATUS_PAUSE_MILLIS = 500;

  /// The message of the JDK if a connection is open, but the other side does not answer.
  private static final String READ_TIMEOUT = "Read timed out";

  private final String id;
  private final Address address;
  private final ClientCredentials credentials;
  private final Map<String, String> headers;
  private final LongSupplier clockMicros;

  /// The time of the last event, by the clock of the node; 0 before the first one.
  private long lastRemoteMicros;

  RemoteEvents(
      String id,
      Address address,
      ClientCredentials credentials,
      Map<String, String> headers,
      LongSupplier clockMicros) {
    this.id = id;
    this.address = address;
    this.credentials = credentials;
    this.headers = headers;
    this.clockMicros = clockMicros;
  }

  @Override
  public void pass(EventRequest request, EventSink sink) throws IOException, InterruptedException {
    status(); // Fails if another node has this address now.
    HttpURLConnection open =
        open(
            "/v1/events?node=%s&follow=%s&record=%s"
                .formatted(id, request.follows(), request.purpose() == Purpose.RECORD));
    open.setRequestProperty(
        "Last-Event-ID", String.valueOf(Math.max(lastRemoteMicros, request.afterMicros())));
    long before = System.nanoTime();
    connect(open);
    long connected = System.nanoTime();
    long askedMicros = clockMicros.getAsLong();
    int status = open.getResponseCode();
    long answered = System.nanoTime();
    try (InputStream answer = SingleRequest.answer(open)) {
      if (status == 200) {
        // With TLS, the connection takes several round trips, and the answer takes one.
        long roundTripNanos = Math.min(connected - before, answered - connected);
        sink.begins();
        read(answer, new ClockOffset(askedMicros, roundTripNanos / 1000), sink);
      }
    } finally {
      open.disconnect();
    }
    if (status == 404) {
      passStatus(request.follows(), sink);
    } else if (status != 200) {
      throw new IOException(address + " answered " + status);
    } else if (request.follows()) {
      throw new IOException(address + " has closed the connection");
    }
  }

  private HttpURLConnection open(String path) throws IOException {
    HttpURLConnection open = SingleRequest.open(address.toString(), credentials, path);
    headers.forEach(open::setRequestProperty);
    open.setConnectTimeout(CONNECT_MILLIS_MAX);
    open.setReadTimeout(SILENCE_MILLIS_MAX);
    return open;
  }

  /// Connects, and throws a plain [IOException] if the host does not answer. A paused process still
  /// accepts connections, but answers neither a TLS handshake nor a request. So only a
  /// [SocketTimeoutException] of a read shows that the process is paused.
  private static void connect(HttpURLConnection open) throws IOException {
    try {
      open.connect();
    } catch (SocketTimeoutException e) {
      if (READ_TIMEOUT.equals(e.getMessage())) {
        throw e;
      }
      throw new IOException("the host does not answer", e);
    }
  }

  private void read(InputStream answer, ClockOffset offset, EventSink sink)
      throws IOException, InterruptedException {
    BufferedReader lines = new BufferedReader(new InputStreamReader(answer, UTF_8));
    List<String> events = new ArrayList<>();
    boolean isTime = false;
    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
      if (line.startsWith(EventText.CLOCK)) {
        long remoteMicros = time(line.substring(EventText.CLOCK.length()));
        offset.arrived(remoteMicros, clockMicros.getAsLong());
      } else if (line.startsWith("event: ")) {
        isTime = line.endsWith(EventText.TIME);
      } else if (line.startsWith("data: ") && isTime) {
        long remoteMicros = time(line.substring("data: ".length()));
        offset.arrived(remoteMicros + LocalEvents.ADDING_MICROS_MAX, clockMicros.getAsLong());
        sink.take(inLocalTime(events, offset), offset.toLocal(remoteMicros));
        events.clear();
        isTime = false;
      } else if (line.startsWith("data: ")) {
        events.add(line.substring("data: ".length()));
      }
    }
  }

  private long time(String text) throws IOException {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw unexpected();
    }
  }

  /// Parses events, and replaces the times of the node by those of this process. A parser needs
  /// much memory, so a single one parses them all.
  private List<JsonObject> inLocalTime(List<String> events, ClockOffset offset) throws IOException {
    JsonObject all = Json.object("{\"events\":[" + String.join(",", events) + "]}");
    List<JsonObject> parsed = expected(all == null ? null : Json.objects(all, "events"));
    for (JsonObject event : parsed) {
      lastRemoteMicros = Math.max(lastRemoteMicros, event.getLong("at"));
      event.put("at", offset.toLocal(event.getLong("at")));
      JsonObject now = event.getObject("now");
      if (now != null && now.getLong("due") > 0) {
        now.put("due", offset.toLocal(now.getLong("due")));
      }
    }
    return parsed;
  }

  private <T> T expected(@Nullable T answer) throws IOException {
    if (answer == null) {
      throw unexpected();
    }
    return answer;
  }

  private IOException unexpected() {
    return new IOException(address + " does not answer as a node does");
  }

  private JsonObject get(String path) throws IOException {
    HttpURLConnection open = open(path);
    connect(open);
    try (InputStream answer = SingleRequest.answer(open)) {
      byte[] body = answer.readAllBytes();
      return expected(open.getResponseCode() == 200 ? Json.object(body) : null);
    }
  }

  private JsonObject status() throws IOException {
    JsonObject status = get("/v1/status");
    if (!id.equals(status.getString("id"))) {
      throw new IOException(address + " is not node " + id);
    }
    return status;
  }

  private void passStatus(boolean follows, EventSink sink)
      throws IOException, InterruptedException {
    sink.begins();
    do {
      JsonObject state = state(status(), expected(Members.of(get("/v1/members"))));
      long now = clockMicros.getAsLong();
      JsonObject event = JsonData.of("at", now).and("node", id).and("now", state);
      sink.take(List.of(event), now);
      if (follows) {
        Thread.sleep(STATUS_PAUSE_MILLIS);
      }
    } while (follows);
  }

  /// The fields of the state that the status contains. The terms of the entries are missing.
  private static JsonObject state(JsonObject status, Members members) {
    NodeReport report = NodeReport.of(status);
    JsonObject now = new JsonObject();
    now.put("up", true);
    now.put("paused", false);
    now.put("obstacle", null);
    now.put("role", report.role().text());
    now.put("term", report.term());
    now.put("leader", report.leader());
    now.put("last", report.lastIndex());
    now.put("commit", report.commitIndex());
    now.put("applied", report.appliedIndex());
    now.put("snapshot", status.getLong("snapshotIndex"));
    JsonArray voters = new JsonArray();
    JsonArray cut = new JsonArray();
    for (Members.Member member : members.members()) {
      if (member.votes()) {
        voters.add(member.id());
      }
      if (!member.id().equals(report.id()) && !report.canSendTo(member.id())) {
        cut.add(member.id());
      }
    }
    now.put("voters", voters);
    now.put("cut", cut);
    now.put("ignored", report.blocked() ? cut : new JsonArray());
    return now;
  }
}
