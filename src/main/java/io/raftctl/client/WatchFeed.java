package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonArray;
import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.SingleRequest;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import io.raftctl.client.wire.Exchange.Result.Answered;
import io.raftctl.client.wire.InterruptibleRead;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The changes of keys from a revision on, in order and each once. None is missing, except
/// compacted ones if the caller allows that.
///
/// It uses the route `/v3/watch` (docs/use/etcd.md). If a node fails, the feed continues at another
/// one with the next revision. One thread uses it.
///
/// The watch asks for progress reports. Nodes send one after each compaction that comes near the
/// next revision, so a feed of quiet keys can continue too. Nodes of release 0.2 do not.
///
/// The feed also opens a new connection after a time without news. A host that is down does not
/// close its connections, and a node that is cut off has no news. The old connection stays open
/// until the new one has replied, because the next revision may be compacted meanwhile.
public final class WatchFeed implements AutoCloseable {
  private static final int PERMISSION_DENIED = 7; // A status code of gRPC.
  private static final int CONNECT_MILLIS_MAX = 1000;
  private static final int SILENCE_MILLIS_MIN = 1000;
  private static final int SILENCE_MILLIS_MAX = 10_000;
  private static final int ERROR_BYTES_MAX = 64 << 10;
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ClusterClient cluster;
  private final JsonObject keys;
  private final boolean skipsCompacted;
  private final Duration timeout;

  /// Nodes that have failed since the last reply.
  private final Set<Endpoint> failed = new HashSet<>();

  private @Nullable BufferedReader replies;

  /// The connection that `replies` is about to replace.
  private @Nullable BufferedReader replaced;

  /// The value of `next` when the feed last went back to a replaced connection, or 0.
  private long returnedAt;

  /// The time at which the connection is replaced, unless it has news before.
  private Deadline replacement = Deadline.after(Duration.ZERO);

  /// The next revision to report; 0 if the feed begins with the next change, until a node has
  /// reported the newest revision.
  private long next;

  /// @param keys the fields `key` and `range_end`, in base64
  /// @param from the first revision to report; 0 to begin with the next change
  /// @param skipsCompacted whether to continue with the oldest revision that is left if the next
  ///   one was compacted; otherwise the feed fails
  /// @param timeout the time limit of the search for another node after a failure. Each node gets
  ///   as much time to answer, within limits
  WatchFeed(
      ClusterClient cluster, JsonObject keys, long from, boolean skipsCompacted, Duration timeout) {
    this.cluster = cluster;
    this.skipsCompacted = skipsCompacted;
    this.keys = keys;
    this.next = from;
    this.timeout = timeout;
  }

  /// A part of the changes.
  ///
  /// @param events as in etcd's JSON. All events of a revision are in the same part
  /// @param revision all changes up to this revision are reported
  public record Changes(List<JsonObject> events, long revision) {}

  /// Waits for the next changes. There may be no events, only a later revision.
  ///
  /// @throws ClusterException if no node continues the watch in time, if revisions that belong to
  ///   it were compacted, or if this thread is interrupted
  public Changes take() throws ClusterException {
    Deadline deadline = null;
    while (true) {
      String reason;
      try {
        BufferedReader open = replies == null ? open() : replies;
        replies = open;
        String line = InterruptibleRead.run(open::readLine);
        long before = next;
        Changes changes = line == null ? null : changes(line);
        if (changes != null) {
          replied(next > before);
          return changes;
        }
        if (line != null) {
          continue;
        }
        reason = "the node has ended it";
      } catch (SocketTimeoutException e) {
        if (failed.isEmpty()) { // The node has replied, and there are no changes.
          replace();
          continue;
        }
        reason = "the nodes do not answer it";
      } catch (IOException e) {
        reason = String.valueOf(e.getMessage());
      } catch (ClusterException e) {
        if (e.problem().code() != ErrorCode.UNAVAILABLE) {
          close();
          throw e;
        }
        reason = e.problem().message();
      }
      disconnect();
      deadline = deadline == null ? Deadline.after(timeout) : deadline;
      if (deadline.isOver() || Thread.currentThread().isInterrupted()) {
        close();
        throw ClusterException.unavailable(
            "the watch has ended: " + reason,
            next == 0 ? "" : "try again; 'raftctl watch' continues with --from " + next);
      }
      pause();
    }
  }

  /// The current connection has sent changes or a progress report.
  private void replied(boolean hasNews) {
    failed.clear();
    close(replaced);
    replaced = null;
    if (hasNews) {
      replacement = Deadline.after(silence());
    } else if (replacement.isOver()) {
      replace();
    }
  }

  private void replace() {
    close(replaced);
    replaced = replies;
    replies = null;
  }

  /// The longest time for which a connection is used without news.
  private Duration silence() {
    return Duration.ofMillis(
        Math.clamp(timeout.toMillis(), SILENCE_MILLIS_MIN, SILENCE_MILLIS_MAX));
  }

  /// Starts a watch at the node with the highest commit index. The reply to the progress request
  /// comes after all changes that the node has, once its store has reached the first revision.
  private BufferedReader open() throws IOException, ClusterException {
    Endpoint endpoint = cluster.reachAnyBut(failed).endpoint();
    failed.add(endpoint); // Until it replies.
    JsonObject create = new JsonObject(keys);
    create.put("start_revision", String.valueOf(next));
    create.put("progress_notify", true);
    String requests =
        JsonWriter.string(new JsonObject(Map.of("create_request", create)))
            + "{\"progress_request\":{}}";
    byte[] body = requests.getBytes(UTF_8);
    HttpURLConnection connection =
        SingleRequest.openPost(endpoint.toString(), "/v3/watch", body.length);
    connection.setConnectTimeout(CONNECT_MILLIS_MAX);
    connection.setReadTimeout((int) silence().toMillis());
    try (OutputStream out = connection.getOutputStream()) {
      out.write(body);
    }
    int status = InterruptibleRead.run(connection::getResponseCode);
    if (status == 200) {
      replacement = Deadline.after(silence());
      return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8));
    }
    try (InputStream error = SingleRequest.answer(connection)) {
      throw new HttpNodeClient(endpoint)
          .etcdRefusal(new Answered(status, error.readNBytes(ERROR_BYTES_MAX)));
    }
  }

  /// Null if the reply has no news.
  private @Nullable Changes changes(String line) throws IOException, ClusterException {
    JsonObject json = Json.object(line.getBytes(UTF_8));
    JsonObject reply = json == null ? null : json.getObject("result");
    if (reply == null) {
      JsonObject error = json == null ? null : json.getObject("error");
      if (error == null) {
        throw new IOException("the node sent an unexpected reply");
      }
      throw EtcdRefusal.of(error.getInt("grpc_code"), error.getString("message", ""));
    }
    if (reply.getBoolean("canceled")) {
      skipCompacted(reply);
      return null;
    }
    long revision = number(reply.getObject("header", new JsonObject()), "revision");
    if (reply.getBoolean("created") && next > 0) {
      if (next > revision + 1) {
        failed.clear(); // It reports nothing more until its store has reached `next`.
      }
      return null; // Changes up to this revision may still follow.
    }
    List<JsonObject> events = new ArrayList<>();
    for (Object event : reply.getArray("events", new JsonArray())) {
      events.add((JsonObject) event);
    }
    next = Math.max(next, revision + 1);
    return new Changes(events, revision);
  }

  private void skipCompacted(JsonObject reply) throws ClusterException {
    long oldest = number(reply, "compact_revision");
    if (oldest == 0) {
      throw EtcdRefusal.of(
          PERMISSION_DENIED, reply.getString("cancel_reason", "the watch was refused"));
    }
    disconnect();
    if (replaced != null && next != returnedAt) {
      // The old watch was open during the compaction, so its node is about to report its progress.
      returnedAt = next;
      replies = replaced;
      replaced = null;
      return;
    }
    close();
    if (!skipsCompacted) {
      throw ClusterException.negative(
          "revision %d was compacted, so changes are missing".formatted(next),
          "the oldest revision is " + oldest);
    }
    next = oldest;
  }

  /// The gateway writes numbers as strings, and leaves out 0.
  private static long number(JsonObject json, String field) {
    return Long.parseLong(json.getString(field, "0"));
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Ends the connection. The next call of [#take] would open another one.
  @Override
  public void close() {
    disconnect();
    close(replaced);
    replaced = null;
  }

  private void disconnect() {
    close(replies);
    replies = null;
  }

  private static void close(@Nullable BufferedReader open) {
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        // The connection is no longer used.
      }
    }
  }
}
