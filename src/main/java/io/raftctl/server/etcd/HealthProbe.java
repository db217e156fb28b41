package io.raftctl.server.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.JsonData;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.Readiness;
import io.raftctl.raft.NodeId;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Answers etcd's probes `/health`, `/livez` and `/readyz`. A check returns the reason of its
/// failure, or an empty text.
public final class HealthProbe {
  /// The time limit of a probe, as in etcd.
  private static final Duration PROBE_MAX = Duration.ofSeconds(1);

  private static final Request PROBE = Request.Range.count(KeyRange.key(Bytes.wrap(new byte[1])));
  private static final String LATE = "etcdserver: request timed out";

  private enum Check {
    DATA_CORRUPTION,
    SERIALIZABLE_READ,
    LINEARIZABLE_READ,
    NON_LEARNER;

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private final LocalMember served;
  private final StoreService store;
  private final AdminService admin;

  public HealthProbe(LocalMember served, StoreService store, AdminService admin) {
    this.served = served;
    this.store = store;
    this.admin = admin;
  }

  /// Checks whether a leader answers, whether this node is ready, and whether both have room.
  /// Probes that restart an unhealthy node exclude the checks of the leader and of the room,
  /// because a restart brings neither.
  public CompletableFuture<RouteResponse> health(RouteRequest request, Caller caller) {
    boolean mayBeFull = excluded(request).contains("NOSPACE");
    boolean isLocal = "true".equals(request.query().get("serializable"));
    return reasonOfHealth(mayBeFull, isLocal)
        .exceptionally(_ -> "RANGE ERROR:" + LATE)
        .completeOnTimeout("RANGE ERROR:" + LATE, PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(reason ->
            RouteResponse.json(
                reason.isEmpty() ? 200 : 503,
                JsonWriter.string(
                    JsonData.of("health", String.valueOf(reason.isEmpty()))
                        .and("reason", reason))));
  }

  private CompletableFuture<String> reasonOfHealth(boolean mayBeFull, boolean isLocal) {
    NodeId leader = isLocal ? served.id() : served.node().status().leader();
    if (leader == null) {
      return completedFuture("RAFT NO LEADER");
    }
    Check read = isLocal ? Check.SERIALIZABLE_READ : Check.LINEARIZABLE_READ;
    return (mayBeFull ? completedFuture(false) : isFull(leader))
        .thenCompose(isFull ->
            isFull
                ? completedFuture("ALARM NOSPACE")
                : reason(read)
                    .thenApply(reason -> reason.isEmpty() ? "" : "RANGE ERROR:" + reason));
  }

  private CompletableFuture<Boolean> isFull(NodeId leader) {
    boolean hasAlarm = !store.localKeys().alarms().isEmpty();
    return admin
        .isFull(served.id())
        .thenCompose(isFull -> isFull || hasAlarm ? completedFuture(true) : admin.isFull(leader));
  }

  /// `/livez`, `/readyz`, and their single checks, such as `/readyz/non_learner`.
  public RouteResponse checks(RouteRequest request, Caller caller) {
    String[] path = request.path().split("/", 3);
    List<Check> checks =
        (path[1].equals("livez") ? List.of(Check.SERIALIZABLE_READ) : List.of(Check.values()))
            .stream().filter(check -> path.length == 2 || check.word().equals(path[2])).toList();
    if (checks.isEmpty()) {
      throw RequestException.noRoute(request.route());
    }
    if (!request.route().startsWith("GET ")) {
      return text(405, "Method Not Allowed\n").with("Allow", "GET");
    }
    StringBuilder lines = new StringBuilder();
    boolean isWell = true;
    for (Check check : checks) {
      if (!excluded(request).contains(check.word())) {
        String reason = reason(check).join();
        isWell &= reason.isEmpty();
        lines.append(
            reason.isEmpty()
                ? "[+]" + check.word() + " ok\n"
                : "[-]" + check.word() + " failed: " + reason + "\n");
      }
    }
    boolean isVerbose = request.query().containsKey("verbose");
    return isWell ? text(200, (isVerbose ? lines : "") + "ok\n") : text(503, lines + "\n");
  }

  private CompletableFuture<String> reason(Check check) {
    NodeStatus now = served.node().status();
    String obstacle =
        switch (check) {
          case DATA_CORRUPTION -> served.node().corruption();
          case SERIALIZABLE_READ ->
              served.node().halted() == null ? "" : "etcdserver: server stopped";
          case LINEARIZABLE_READ ->
              now.leader() == null
                  ? "etcdserver: no leader"
                  : Readiness.obstacle(served.node()).orElse("");
          case NON_LEARNER ->
              now.members().staysLearner(now.id()) ? "not supported for learner" : "";
        };
    return check == Check.LINEARIZABLE_READ && obstacle.isEmpty()
        ? read()
        : completedFuture(obstacle);
  }

  private CompletableFuture<String> read() {
    return store
        .execute(Caller.NODE.withTimeout(PROBE_MAX), PROBE, Result.class)
        .handle((_, failure) -> failure == null ? "" : LATE)
        .completeOnTimeout(LATE, PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS);
  }

  private static List<String> excluded(RouteRequest request) {
    return List.of(request.query().getOrDefault("exclude", "").split(",", -1));
  }

  private static RouteResponse text(int status, String text) {
    return new RouteResponse(status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
  }
}
