package io.raftctl.server.routes;

import static io.raftctl.server.http.RouteResponse.ok;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.FaultLimits;
import io.raftctl.api.NodeLog;
import io.raftctl.node.events.EntryJson;
import io.raftctl.raft.Entry;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientRole;
import io.raftctl.server.http.JsonRequest;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.MemberService;
import io.raftctl.service.admin.TokenService;
import io.raftctl.service.budget.Budget;
import io.raftctl.statemachine.access.AccessToken;
import io.raftctl.transport.Link;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The routes for operators on the client port (docs/reference/http.md).
public final class AdminRoutes {
  /// The memory for a megabyte of entries, and for their text.
  private static final int LOG_BYTES = 4 << 20;

  private static final Duration TOKEN_LIFETIME_MAX = Duration.ofDays(3650);

  private final LocalMember served;
  private final AdminService admin;
  private final MemberService members;
  private final TokenService tokens;
  private final NodeLog log;

  public AdminRoutes(
      LocalMember served,
      AdminService admin,
      MemberService members,
      TokenService tokens,
      NodeLog log) {
    this.served = served;
    this.admin = admin;
    this.members = members;
    this.tokens = tokens;
    this.log = log;
  }

  public CompletableFuture<RouteResponse> transfer(RouteRequest request, Caller caller) {
    JsonRequest json = request.json("target", "timeoutMillis");
    return admin
        .transfer(json.node("target"), json.timeout(), caller.cancellation())
        .thenApply(target -> ok(Map.of("target", target)));
  }

  public RouteResponse changeMembers(RouteRequest request, Caller caller)
      throws InterruptedException {
    JsonRequest json = request.json("add", "promote", "remove", "vote", "timeoutMillis");
    MemberRequest change =
        MemberRequest.of(
            json.pairs("add"), json.words("promote"), json.words("remove"), json.flag("vote"));
    Blocking.await(members.change(change, json.timeout(), caller.cancellation()));
    return ok(members.list().json());
  }

  public RouteResponse createToken(RouteRequest request, Caller caller)
      throws InterruptedException {
    JsonRequest json =
        request.json("hash", "name", "roles", "prefix", "forMillis", "requestId", "timeoutMillis");
    Duration lifetime = json.millis("forMillis", 1, TOKEN_LIFETIME_MAX);
    long end = lifetime == null ? 0 : served.clusterMillis() + lifetime.toMillis();
    AccessToken token;
    try {
      List<String> roles =
          json.words("roles").stream().map(it -> ClientRole.of(it).text()).toList();
      token =
          new AccessToken(text(json, "hash"), text(json, "name"), roles, text(json, "prefix"), end);
    } catch (IllegalArgumentException e) {
      throw new RequestException(ErrorCode.INVALID, String.valueOf(e.getMessage()), "");
    }
    return ok(Blocking.await(tokens.create(withChoices(caller, json), token)).json());
  }

  public RouteResponse revokeToken(RouteRequest request, Caller caller)
      throws InterruptedException {
    JsonRequest json = request.json("id", "requestId", "timeoutMillis");
    return ok(Blocking.await(tokens.revoke(withChoices(caller, json), text(json, "id"))).json());
  }

  private static Caller withChoices(Caller caller, JsonRequest json) {
    return caller.withWriteId(json.requestId()).withTimeout(json.timeout());
  }

  private static String text(JsonRequest json, String name) {
    return Objects.toString(json.string(name), "");
  }

  public RouteResponse log(RouteRequest request, Caller caller) throws InterruptedException {
    long from = Objects.requireNonNullElse(request.number("from", 1, Long.MAX_VALUE), 1L);
    Long waitMillis = request.number("waitMillis", 0, Limits.LOG_WAIT_MAX.toMillis());
    Duration wait = Duration.ofMillis(waitMillis == null ? 0 : waitMillis);
    // A client that waits for its first entry holds no memory meanwhile.
    if (from > served.node().status().log().commitIndex()) {
      byte[] newest = logLines(caller, from, wait);
      if (newest.length <= Budget.SMALL_BYTES) {
        return new RouteResponse(200, "application/x-ndjson", newest);
      }
    }
    Blocking.await(caller.memory().awaitRead(LOG_BYTES));
    return new RouteResponse(200, "application/x-ndjson", logLines(caller, from, wait));
  }

  private byte[] logLines(Caller caller, long from, Duration wait) throws InterruptedException {
    StringBuilder lines = new StringBuilder();
    for (Entry entry : admin.log(caller, from, wait)) {
      JsonObject line = EntryJson.of(entry, served.node().applied(entry.index()));
      lines.append(JsonWriter.string(line)).append('\n');
    }
    return lines.toString().getBytes(UTF_8);
  }

  /// Cuts or heals links at the right node: the named one, the sender of the link, or this one.
  public RouteResponse changeLinks(RouteRequest request, Caller caller, boolean cuts) {
    JsonRequest json =
        cuts ? request.json("node", "from", "to", "forMillis") : request.json("node", "from", "to");
    NodeId from = json.node("from");
    NodeId to = json.node("to");
    NodeId named = json.node("node");
    if ((from == null) != (to == null) || (from != null && named != null)) {
      throw RequestException.invalid("give either 'node', or 'from' and 'to'");
    }
    Link link =
        from == null || to == null ? null : RequestException.parse(() -> new Link(from, to));
    NodeId node = from != null ? from : Objects.requireNonNullElse(named, served.id());
    Duration time = json.millis("forMillis", 1, FaultLimits.TIME_MAX);
    if (time == null) {
      return ok(admin.changeLinks(caller, node, link, cuts).json());
    }
    // The request of gRPC has no field for the time.
    return node.equals(served.id())
        ? ok(served.faults().cutFor(link, time).json())
        : PassedRequest.send(
            served.requireAddress(node),
            served.credentials(),
            request,
            caller,
            Limits.TIMEOUT_DEFAULT);
  }

  /// Changes the log level of this node until its next start.
  public RouteResponse setLogLevel(RouteRequest request, Caller caller) {
    String level = text(request.json("level"), "level");
    if (!NodeLog.LEVELS.contains(level)) {
      throw RequestException.invalid("'level' must be one of " + String.join(", ", NodeLog.LEVELS));
    }
    log.setLevel(level);
    return ok(Map.of("level", level));
  }

  /// Delays the messages that this node sends.
  public RouteResponse delay(RouteRequest request, Caller caller) {
    JsonRequest json = request.json("delayMillis", "forMillis");
    Duration by = json.millis("delayMillis", 0, FaultLimits.DELAY_MAX);
    if (by == null) {
      throw RequestException.invalid("'delayMillis' is missing");
    }
    served.faults().delay(by, json.millis("forMillis", 1, FaultLimits.TIME_MAX));
    return ok(Map.of("delayMillis", by.toMillis()));
  }
}
