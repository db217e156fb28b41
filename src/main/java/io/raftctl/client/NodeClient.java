package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Exchange;
import io.raftctl.api.Exchange.Answered;
import io.raftctl.api.Exchange.Failed;
import io.raftctl.api.Json;
import io.raftctl.api.Problem;
import io.raftctl.api.status.Members;
import io.raftctl.api.status.NodeReport;
import io.raftctl.security.ClientCredentials;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Sends single requests to one node (docs/use/http.md), and translates their errors. It repeats
/// nothing. Only a request that changes something can fail as INDETERMINATE.
public final class NodeClient {
  /// The beginning of the answer to a client's request on another port of a node.
  private static final String NO_CLIENT_PORT = "there is no such path; the paths are /";

  /// The time without the beginning of a slow answer after which a node must show that it works. If
  /// it does not, there is still time to ask the next leader within the default limit of 5 seconds.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

  /// Nodes refuse a longer time limit.
  private static final Duration REQUEST_TIME_MAX = Duration.ofMinutes(10);

  /// Reads an answer.
  public interface Parser<T> {
    /// Null for an answer of another shape.
    @Nullable T parse(JsonObject json);
  }

  private final Address address;
  private final ClientCredentials credentials;
  private final Deadline deadline;
  private final Deadline end;

  /// @param deadline the time by which the node must answer
  /// @param end the time until which a node that has begun to answer a read may go on
  public NodeClient(
      Address address, ClientCredentials credentials, Deadline deadline, Deadline end) {
    this.address = address;
    this.credentials = credentials;
    this.deadline = deadline;
    this.end = end;
  }

  public NodeClient(Address address, ClientCredentials credentials, Deadline deadline) {
    this(address, credentials, deadline, deadline);
  }

  public Address address() {
    return address;
  }

  Deadline deadline() {
    return deadline;
  }

  /// @throws ClusterException if no client can use the address. A log of release 0.1.0 may have
  ///   such a member
  public static NodeClient at(String address, ClientCredentials credentials, Duration timeout) {
    try {
      return new NodeClient(Address.parseEndpoint(address), credentials, Deadline.after(timeout));
    } catch (IllegalArgumentException e) {
      throw ClusterException.unavailable(
          "a node has the unusable address " + address, String.valueOf(e.getMessage()));
    }
  }

  public NodeReport status() {
    return get("/v1/status", NodeClient::report);
  }

  static @Nullable NodeReport report(JsonObject json) {
    return NodeReport.isStatus(json) ? NodeReport.of(json) : null;
  }

  /// Reads the state machine.
  ///
  /// @param consistency `linearizable`, `lease` or `stale`
  public ReadReply query(String command, String consistency) {
    return read(
        "/v1/read",
        timed(end, Map.of("command", command, "consistency", consistency)),
        ReadReply::of);
  }

  /// The members by the node's own log.
  public Members members() {
    return get("/v1/members", Members::of);
  }

  /// Cuts or heals links. If they are those of another node, this one passes the request on.
  ///
  /// @param links `node`, or `from` and `to`; empty for all links of this node
  /// @param time the time after which the node ends the cut; null for none
  public BlockedLinks setLinks(
      boolean blocked, Map<String, String> links, @Nullable Duration time) {
    return change(blocked ? "/v1/block" : "/v1/unblock", lasting(links, time), BlockedLinks::of);
  }

  /// Delays the messages that the node sends.
  ///
  /// @param time the time after which the node ends the delay; null for none
  public void delay(Duration by, @Nullable Duration time) {
    var _ = change("/v1/delay", lasting(Map.of("delayMillis", by.toMillis()), time), json -> json);
  }

  private static JsonObject lasting(Map<String, ?> fault, @Nullable Duration time) {
    JsonObject request = new JsonObject(new TreeMap<String, Object>(fault));
    if (time != null) {
      request.put("forMillis", Math.max(1, time.toMillis()));
    }
    return request;
  }

  /// Committed entries from `from` on, as many as the node gives at once; none if nothing is
  /// committed there within `wait`.
  public List<LogEntry> log(long from, Duration wait) {
    Answered answer = get("/v1/log?from=" + from + "&waitMillis=" + wait.toMillis());
    return lines(answer).stream()
        .map(line -> parse(new Answered(200, line.getBytes(UTF_8)), LogEntry::of))
        .toList();
  }

  /// The events that the nodes have kept, and then the state of each node (docs/develop/events.md).
  List<JsonObject> events() {
    return lines(get("/v1/events?follow=false")).stream()
        .filter(line -> line.startsWith("data: {")) // Other data are only a time.
        .map(line -> Json.object(line.substring("data: ".length())))
        .filter(Objects::nonNull)
        .toList();
  }

  private List<String> lines(Answered answer) {
    if (answer.status() != 200) {
      throw refusal(answer);
    }
    return new String(answer.body(), UTF_8).lines().toList();
  }

  /// Calls a route of a node's port for operators, whose errors are a line of text.
  ///
  /// @param route the path with its query; without a query it changes nothing
  public JsonObject operate(String route) {
    // The JDK resends a GET by itself when a connection breaks, and a clock would jump twice.
    Answered answer = route.contains("?") ? answer(exchange(route, new byte[0]), true) : get(route);
    if (answer.status() != 200) {
      String line =
          new String(answer.body(), UTF_8).lines().findFirst().orElse("status " + answer.status());
      throw new ClusterException(
          answer.status() == 400 ? ErrorCode.INVALID : ErrorCode.UNAVAILABLE, line, "");
    }
    return parse(answer, json -> json);
  }

  <T> T get(String path, Parser<T> parser) {
    return parse(get(path), parser);
  }

  private Answered get(String path) {
    return answer(exchange(path, null), false);
  }

  private Exchange.Result exchange(String path, byte @Nullable [] body) {
    return new Exchange(address, credentials, path, body, deadline).start().await();
  }

  /// Sends a request that may safely arrive twice.
  public <T> T read(String path, JsonObject request, Parser<T> parser) {
    return parse(answerToRead(path, request), parser);
  }

  /// The same for a parser that reads the text itself, and returns null if it is no valid answer.
  public <T> T readText(String path, JsonObject request, Function<Reader, @Nullable T> parser) {
    Answered answer = answerToRead(path, request);
    Reader text = new InputStreamReader(new ByteArrayInputStream(answer.body()), UTF_8);
    T value = answer.status() == 200 ? parser.apply(text) : null;
    if (value == null) {
      throw refusal(answer);
    }
    return value;
  }

  private Answered answerToRead(String path, JsonObject request) {
    Exchange exchange = new Exchange(address, credentials, path, bytes(request), end).start();
    Exchange.Result result = exchange.await(deadline.remaining());
    if (exchange.isCutShort()) {
      throw ClusterException.unavailable(
          address + " was still sending its answer when the time was over",
          "give it more time with --timeout");
    }
    if (exchange.isTooLarge() && result instanceof Failed(Problem problem)) {
      throw new ClusterException(ErrorCode.TOO_LARGE, problem.message(), "");
    }
    return answer(result, false);
  }

  /// Sends a request that changes something. Without an answer, it may have been accepted.
  <T> T change(String path, JsonObject request, Parser<T> parser) {
    return parse(answer(exchange(path, bytes(request)), true), parser);
  }

  /// Requests an answer that is read while it arrives. The caller closes it.
  public InputStream stream(String path, byte @Nullable [] body) {
    return body(new Exchange(address, credentials, path, body, deadline).stream().await());
  }

  /// A snapshot of the node's state. A state machine may need long for it, and sends nothing
  /// meanwhile. So it has until [#end], as long as the node answers requests for its status.
  InputStream snapshot(boolean mayBeStale) {
    String path =
        "/v1/snapshot?timeoutMillis="
            + Math.max(1, end.remaining().toMillis())
            + (mayBeStale ? "&stale=true" : "");
    Exchange exchange = new Exchange(address, credentials, path, null, end).stream();
    while (!exchange.endsWithin(SILENCE_MAX) && !end.isOver()) {
      if (!Survey.answers(address, credentials) && !exchange.result().isDone()) {
        return body(exchange.giveUp(address + " does not answer"));
      }
    }
    return body(exchange.await());
  }

  private InputStream body(Exchange.Result result) {
    Answered answer = answer(result, false);
    InputStream stream = answer.stream();
    if (stream == null) {
      throw refusal(answer);
    }
    return stream;
  }

  /// The fields of a request, with a time limit that ends a little before `limit`, so that the
  /// answer arrives.
  static JsonObject timed(Deadline limit, Map<String, ?> fields) {
    long millis = limit.atMost(REQUEST_TIME_MAX).remaining().toMillis();
    JsonObject request = new JsonObject(fields);
    request.put("timeoutMillis", Math.max(1, millis - Math.min(millis / 4, 200)));
    return request;
  }

  private static byte[] bytes(JsonObject request) {
    return JsonWriter.string(request).getBytes(UTF_8);
  }

  static Answered answer(Exchange.Result result, boolean changes) {
    if (result instanceof Failed(Problem problem)) {
      boolean isHarmless = !changes && problem.code() == ErrorCode.INDETERMINATE;
      throw new AttemptException(
          isHarmless ? problem.withCode(ErrorCode.UNAVAILABLE) : problem, false);
    }
    return (Answered) result;
  }

  <T> T parse(Answered answer, Parser<T> parser) {
    JsonObject json = answer.status() == 200 ? Json.object(answer.body()) : null;
    T value = json == null ? null : parser.parse(json);
    if (value == null) {
      throw refusal(answer);
    }
    return value;
  }

  /// Translates an error of a node or of etcd's gateway. After a first blank, it has the status
  /// 200.
  private AttemptException refusal(Answered answer) {
    JsonObject json = Json.object(answer.body());
    Problem problem = json == null ? null : Problem.fromJson(json);
    problem = json == null || problem != null ? problem : EtcdRefusal.of(json);
    if (problem == null) {
      problem =
          new String(answer.body(), UTF_8).startsWith(NO_CLIENT_PORT)
              ? new Problem(
                  ErrorCode.FAILED,
                  address + " is a node's port for operators or metrics, not its port for clients",
                  "use the port of its --listen")
              : new Problem(
                  ErrorCode.FAILED,
                  address + " does not answer like a raftctl node",
                  "check the host, the port and the node's release");
    }
    boolean isFollower = problem.code() == ErrorCode.NOT_LEADER; // No command reports this code.
    return new AttemptException(
        isFollower ? problem.withCode(ErrorCode.UNAVAILABLE) : problem, true);
  }
}
