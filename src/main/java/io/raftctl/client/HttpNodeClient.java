package io.raftctl.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Json;
import io.raftctl.api.Members;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.api.TokenList;
import io.raftctl.client.Outcome.RequestStatus;
import io.raftctl.client.wire.Deadline;
import io.raftctl.client.wire.Endpoint;
import io.raftctl.client.wire.Exchange;
import io.raftctl.client.wire.Exchange.Result.Answered;
import io.raftctl.client.wire.Exchange.Result.Distrusted;
import io.raftctl.client.wire.Exchange.Result.Lost;
import io.raftctl.client.wire.Exchange.Result.Unsent;
import io.raftctl.client.wire.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The routes of one node's client port (docs/use/http.md). Each call sends one request and does
/// not repeat it. It throws a [RetryableException] if another try may succeed.
public final class HttpNodeClient {
  /// The beginning of the answer to a client's request on another port of a node.
  private static final String NO_CLIENT_PORT = "there is no such path; the paths are /";

  /// The time after which a node without an answer to requests for its status counts as frozen.
  private static final Duration STATUS_MAX = Duration.ofSeconds(2);

  /// The number of these requests, which are sent at regular intervals. One may fail because a
  /// single packet was lost.
  private static final int STATUS_REQUESTS = 4;

  private final Endpoint endpoint;

  /// The deadline of a series of calls, or null if each call has only its own deadline.
  private final @Nullable Deadline end;

  public HttpNodeClient(Endpoint endpoint) {
    this(endpoint, null);
  }

  HttpNodeClient(Endpoint endpoint, @Nullable Deadline end) {
    this.endpoint = endpoint;
    this.end = end;
  }

  /// @param command the field `command` or `commandBase64`
  Outcome.Done submit(RequestId id, ClientSession session, JsonObject command, Deadline deadline)
      throws ClusterException {
    JsonObject request = request(deadline);
    request.putAll(command);
    request.put("requestId", id.toString());
    request.put("since", session.since());
    request.put("settledBelow", session.settledBelow());
    return change("/v1/submit", request, deadline, json -> done(id, json));
  }

  /// Reads the newest state.
  ///
  /// @param consistency `linearizable` or `lease` (docs/use/http.md); for `stale` see [#readStale]
  public Outcome.Done read(String command, String consistency, Deadline deadline)
      throws ClusterException {
    JsonObject request = request(end == null ? deadline : end);
    request.put("command", command);
    request.put("consistency", consistency);
    return object(read("/v1/read", request, deadline), json -> done(RequestId.NONE, json));
  }

  /// Calls a route of etcd's JSON gateway whose request may safely arrive twice.
  JsonObject readEtcd(String route, JsonObject request, Deadline deadline) throws ClusterException {
    Exchange.Result result = read(route, request, deadline);
    if (result instanceof Answered answer && answer.status() != 200) {
      ClusterException refusal = etcdRefusal(answer);
      throw refusal.problem().code() == ErrorCode.NOT_FOUND ? withoutStore() : refusal;
    }
    return object(result, json -> json);
  }

  private ClusterException withoutStore() {
    return new ClusterException(
        new Problem(
            ErrorCode.NOT_FOUND,
            endpoint + " has no store with revisions",
            "it runs a program (--exec), or an earlier release that needs an upgrade"));
  }

  /// Translates an error of the gateway, or of the node if it has no such gateway. The error of a
  /// stream has another form.
  ClusterException etcdRefusal(Answered answer) {
    JsonObject json = Json.object(answer.body());
    JsonObject ofStream = json == null ? null : json.getObject("error");
    JsonObject error = ofStream == null ? json : ofStream;
    Long code = error == null ? null : Json.number(error, ofStream == null ? "code" : "grpc_code");
    return error == null || code == null
        ? refusal(answer)
        : EtcdRefusal.of(code.intValue(), error.getString("message", ""));
  }

  /// Sends a request that may safely arrive twice. A node that has begun to answer by the deadline
  /// may continue until [#end], as long as it sends data.
  private Exchange.Result read(String path, JsonObject request, Deadline deadline)
      throws ClusterException {
    Exchange exchange = post(path, request, end == null ? deadline : end);
    Exchange.Result result = exchange.await(deadline.remaining());
    if (exchange.isCutShort()) {
      throw ClusterException.unavailable(
          endpoint + " was still sending its answer when the time was over",
          "give it more time with --timeout");
    }
    return result;
  }

  /// Asks for the outcome of a request, and cancels it if `cancel` is set.
  RequestStatus outcome(RequestId id, long since, boolean cancel, Deadline deadline)
      throws ClusterException {
    JsonObject request = request(deadline);
    request.put("requestId", id.toString());
    request.put("since", since);
    request.put("cancel", cancel);
    return change("/v1/outcome", request, deadline, json -> status(id, json));
  }

  /// Reads the state of this node, however old it is.
  StaleReply readStale(String command, Deadline deadline) throws ClusterException {
    JsonObject request = request(deadline);
    request.put("command", command);
    request.put("consistency", "stale");
    return object(post("/v1/read", request, deadline).await(), StaleReply::of);
  }

  /// Requests a transfer of the leadership. A missing or unexpected answer counts as an acceptance,
  /// because the status of the cluster shows whether another node leads.
  ///
  /// @param target the id of the node that is to lead, or null for any node
  void transfer(@Nullable String target, Deadline deadline) throws ClusterException {
    JsonObject request = new JsonObject();
    if (target != null) {
      request.put("target", target);
    }
    request.put("timeoutMillis", Math.max(1, deadline.remaining().toMillis()));
    try {
      change("/v1/leader/transfer", request, deadline, json -> json.getString("target"));
    } catch (ClusterException e) {
      ErrorCode code = e.problem().code();
      if (code != ErrorCode.INDETERMINATE && code != ErrorCode.FAILED) {
        throw e;
      }
    }
  }

  /// Changes the members. A change that is already done is no error, so this may be repeated.
  Members changeMembers(Members.Change change, Deadline deadline) throws ClusterException {
    JsonObject request = request(deadline);
    request.put("add", String.join(",", change.add()));
    request.put("promote", String.join(",", change.promote()));
    request.put("remove", String.join(",", change.remove()));
    return change("/v1/members", request, deadline, Members::of);
  }

  public Members members(Deadline deadline) throws ClusterException {
    return object(get("/v1/members", deadline), Members::of);
  }

  TokenList tokens(Deadline deadline) throws ClusterException {
    return object(get("/v1/tokens", deadline), TokenList::of);
  }

  /// Adds a token to the cluster, which gets its hash instead of its text.
  TokenList createToken(RequestId id, String hash, TokenList.Token token, Deadline deadline)
      throws ClusterException {
    JsonObject request = request(deadline);
    request.put("requestId", id.toString());
    request.put("hash", hash);
    request.put("name", token.name());
    request.put("roles", String.join(",", token.roles()));
    request.put("prefix", token.prefix());
    return change("/v1/tokens", request, deadline, TokenList::of);
  }

  TokenList revokeToken(RequestId id, String token, Deadline deadline) throws ClusterException {
    JsonObject request = request(deadline);
    request.put("requestId", id.toString());
    request.put("id", token);
    return change("/v1/tokens/revoke", request, deadline, TokenList::of);
  }

  /// A snapshot of the node's state. A state machine may need long for it, and sends nothing
  /// meanwhile. So the time limit is that of the whole series of calls, if there is one. The call
  /// ends early if the node no longer answers requests for its status.
  SnapshotStream snapshot(Deadline deadline) throws ClusterException {
    Distrusted exposure = Exchange.exposure(endpoint);
    if (exposure != null) {
      throw denied(exposure);
    }
    return switch (SnapshotStream.ask(endpoint, end == null ? deadline : end, this::works)) {
      case SnapshotStream.Asked.Sending(SnapshotStream stream) -> stream;
      case SnapshotStream.Asked.Silent(String reason) ->
          throw new RetryableException(reason, "", null);
      case SnapshotStream.Asked.Refused(Answered answer) -> throw refusal(answer);
    };
  }

  /// Whether the node answers one of several requests for its status.
  private boolean works() {
    try (Poll poll = new Poll("/v1/status", Deadline.after(STATUS_MAX))) {
      for (int sent = 0; sent < STATUS_REQUESTS; sent++) {
        poll.ask(endpoint);
        Poll.Reply reply = poll.next(STATUS_MAX.dividedBy(STATUS_REQUESTS));
        if (reply != null && reply.result() instanceof Answered) {
          return true;
        }
      }
      return false;
    }
  }

  public NodeView status(Deadline deadline) throws ClusterException {
    return object(get("/v1/status", deadline), HttpNodeClient::nodeOf);
  }

  List<LogEntry> log(long from, Duration wait, Deadline deadline) throws ClusterException {
    String path = "/v1/log?from=" + from + "&waitMillis=" + wait.toMillis();
    return answer(get(path, deadline), HttpNodeClient::entries);
  }

  /// The events that the nodes have kept, and then the state of each node (docs/test/page.md).
  List<JsonObject> events(Deadline deadline) throws ClusterException {
    return answer(get("/v1/events?follow=false", deadline), HttpNodeClient::eventsOf);
  }

  /// Cuts links of a node, or heals them.
  ///
  /// @param path `/v1/block` or `/v1/unblock`
  public BlockedLinks faults(String path, JsonObject request, Deadline deadline)
      throws ClusterException {
    return change(path, request, deadline, BlockedLinks::of);
  }

  static @Nullable NodeView nodeOf(@Nullable JsonObject json) {
    return json == null || !json.has("id") || !json.has("role") ? null : new NodeView(json);
  }

  /// Calls a route of a node's port for operators, whose errors are a line of text.
  ///
  /// @param route the path with its query (docs/use/http.md); without a query it changes nothing
  public JsonObject operate(String route, Deadline deadline) throws ClusterException {
    boolean changes = route.contains("?");
    // The JDK resends a GET by itself when a connection breaks, and a clock would jump twice.
    Exchange.Result result =
        Exchange.start(endpoint, route, changes ? new byte[0] : null, deadline).await();
    if (changes && result instanceof Lost(String reason)) {
      throw ClusterException.indeterminate(reason, "");
    }
    if (result instanceof Answered(int status, byte[] body) && status != 200) {
      String reason = new String(body, UTF_8).lines().findFirst().orElse("status " + status);
      ErrorCode code = status == 400 ? ErrorCode.INVALID : ErrorCode.UNAVAILABLE;
      throw new ClusterException(Problem.of(code, reason));
    }
    return object(result, json -> json);
  }

  /// Sends a request that changes something. Without an answer, it may have been accepted.
  private <T> T change(
      String path,
      JsonObject request,
      Deadline deadline,
      Function<@Nullable JsonObject, @Nullable T> parse)
      throws ClusterException {
    Exchange.Result result = post(path, request, deadline).await();
    if (result instanceof Lost lost) {
      throw ClusterException.indeterminate(lost.reason(), "");
    }
    return object(result, parse);
  }

  /// @param parse gives null for an answer of another shape
  <T> T object(Exchange.Result result, Function<@Nullable JsonObject, @Nullable T> parse)
      throws ClusterException {
    return answer(
        result, body -> Json.object(body) instanceof JsonObject json ? parse.apply(json) : null);
  }

  private static ClusterException denied(Distrusted distrusted) {
    return new ClusterException(
        new Problem(ErrorCode.DENIED, distrusted.reason(), distrusted.hint()));
  }

  /// @param parse gives null for an answer of another shape
  private <T> T answer(Exchange.Result result, Function<byte[], @Nullable T> parse)
      throws ClusterException {
    return switch (result) {
      case Unsent(String reason) -> throw new RetryableException(reason, "", null);
      case Lost(String reason) -> throw new RetryableException(reason, "", null);
      case Distrusted distrusted -> throw denied(distrusted);
      case Answered answer -> {
        T value = answer.status() == 200 ? parse.apply(answer.body()) : null;
        if (value == null) {
          throw refusal(answer);
        }
        yield value;
      }
    };
  }

  /// Translates an error of a node (docs/use/http.md). After a first blank, it has the status 200.
  private ClusterException refusal(Answered answer) {
    JsonObject json = Json.object(answer.body());
    String text = json == null ? null : json.getString("code");
    if (json == null || text == null) {
      return new String(answer.body(), UTF_8).startsWith(NO_CLIENT_PORT)
          ? ClusterException.local(
              endpoint + " is a node's port for operators or metrics, not its port for clients",
              "use the port of its --listen")
          : ClusterException.local(
              endpoint + " does not answer like a raftctl node", "check the host and the port");
    }
    String message = json.getString("message", text);
    String hint = json.getString("hint", "");
    ErrorCode code = ErrorCode.of(text);
    return code == ErrorCode.UNAVAILABLE || code == ErrorCode.NOT_LEADER
        ? new RetryableException(message, hint, Endpoint.ofLeader(json.getString("leaderAddress")))
        : new ClusterException(new Problem(code, message, hint));
  }

  private static @Nullable List<LogEntry> entries(byte[] answer) {
    List<LogEntry> entries = new ArrayList<>();
    for (String line : new String(answer, UTF_8).lines().toList()) {
      LogEntry entry = LogEntry.of(Json.object(line.getBytes(UTF_8)));
      if (entry == null) {
        return null;
      }
      entries.add(entry);
    }
    return entries;
  }

  /// The objects in a stream of Server-Sent Events.
  private static List<JsonObject> eventsOf(byte[] answer) {
    return new String(answer, UTF_8)
        .lines()
        .filter(line -> line.startsWith("data: {")) // Other data are only a time.
        .map(line -> Json.object(line.substring("data: ".length()).getBytes(UTF_8)))
        .filter(Objects::nonNull)
        .toList();
  }

  /// Null if the JSON is not such an object.
  private static @Nullable RequestStatus status(RequestId id, @Nullable JsonObject json) {
    if (json == null) {
      return null;
    }
    long asOf = json.getLong("asOf");
    return switch (json.getString("state", "")) {
      case "applied" -> {
        Outcome.Done first = done(id, json);
        yield first == null ? null : new RequestStatus.Applied(first);
      }
      case "cancelled" -> new RequestStatus.Cancelled(json.getLong("index"), json.getLong("term"));
      case "not-applied" -> new RequestStatus.NotYetApplied(asOf);
      case "forgotten" -> new RequestStatus.Forgotten(asOf);
      default -> null;
    };
  }

  /// Null if the JSON is not such an object.
  private static Outcome.@Nullable Done done(RequestId id, @Nullable JsonObject json) {
    Long index = json == null ? null : Json.number(json, "index");
    if (json == null || index == null || !json.isBoolean("ok") || !json.isString("reply")) {
      return null;
    }
    return new Outcome.Done(
        id, index, json.getLong("term"), json.getBoolean("ok"), json.getString("reply", ""));
  }

  /// A request whose time limit ends a little before the deadline, so that the answer arrives.
  private static JsonObject request(Deadline deadline) {
    long millis = deadline.remaining().toMillis();
    JsonObject request = new JsonObject();
    request.put("timeoutMillis", Math.max(1, millis - Math.min(millis / 4, 200)));
    return request;
  }

  private Exchange.Result get(String path, Deadline deadline) {
    return Exchange.start(endpoint, path, null, deadline).await();
  }

  private Exchange post(String path, JsonObject request, Deadline deadline) {
    return Exchange.start(endpoint, path, JsonWriter.string(request).getBytes(UTF_8), deadline);
  }
}
