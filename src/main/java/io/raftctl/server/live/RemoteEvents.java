package io.raftctl.server.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.Json;
import io.raftctl.api.SingleRequest;
import io.raftctl.node.events.Purpose;
import io.raftctl.security.ClientCredentials;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The events of a node at another address, read from its `GET /v1/events`.
final class RemoteEvents implements EventSource {
  private static final int CONNECT_MILLIS_MAX = 1000;

  /// A node sends its time at short intervals, even if it has no new events.
  private static final int SILENCE_MILLIS_MAX = 2000;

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
    checkId();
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
    } catch (SocketTimeoutException silence) {
      requireReachableHost();
      throw silence;
    } finally {
      open.disconnect();
    }
    if (status != 200) {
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

  /// A connection also falls silent if its packets are lost.
  private void requireReachableHost() throws IOException {
    try (Socket probe = new Socket()) {
      probe.connect(new InetSocketAddress(address.host(), address.port()), CONNECT_MILLIS_MAX);
    } catch (SocketTimeoutException e) {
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

  /// Fails if another node has this address now.
  private void checkId() throws IOException {
    HttpURLConnection open = open("/v1/status");
    connect(open);
    try (InputStream answer = SingleRequest.answer(open)) {
      byte[] body = answer.readAllBytes();
      JsonObject status = expected(open.getResponseCode() == 200 ? Json.object(body) : null);
      if (!id.equals(status.getString("id"))) {
        throw new IOException(address + " is not node " + id);
      }
    }
  }
}
