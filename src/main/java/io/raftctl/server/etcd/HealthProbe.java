package io.raftctl.server.etcd;

import io.raftctl.raft.NodeId;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.admin.AdminService;
import io.raftctl.service.admin.ServedNode;
import io.raftctl.service.store.StoreService;
import io.raftctl.store.keyspace.Bytes;
import io.raftctl.store.keyspace.KeyRange;
import io.raftctl.store.keyspace.Request;
import io.raftctl.store.keyspace.Result;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Answers etcd's probe `GET /health`.
public record HealthProbe(ServedNode served, StoreService store, AdminService admin) {
  /// The time limit of a probe, as in etcd.
  private static final Duration PROBE_MAX = Duration.ofSeconds(1);

  private static final Request PROBE = Request.Range.count(KeyRange.key(Bytes.wrap(new byte[1])));

  /// Checks whether a leader answers, whether this node has caught up since its start, and whether
  /// both have room. Probes that restart an unhealthy node exclude the last check, because a
  /// restart makes no room.
  public CompletableFuture<RouteResponse> probe(RouteRequest request, Caller caller) {
    String excluded = request.query().getOrDefault("exclude", "");
    boolean mayBeFull = List.of(excluded.split(",", -1)).contains("NOSPACE");
    return Blocking.start(() -> isHealthy(mayBeFull))
        .exceptionally(_ -> false)
        .completeOnTimeout(false, PROBE_MAX.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(ok -> RouteResponse.json(ok ? 200 : 503, "{\"health\":\"" + ok + "\"}"));
  }

  private boolean isHealthy(boolean mayBeFull) throws InterruptedException {
    NodeId leader = served.node().status().leader();
    if (leader == null || !served.node().hasCaughtUpOnce()) {
      return false;
    }
    CompletableFuture<Result> read =
        store.execute(Caller.NODE.withTimeout(PROBE_MAX), PROBE, Result.class);
    if (!mayBeFull && (admin.isFull(served.id()) || admin.isFull(leader))) {
      return false;
    }
    var _ = Blocking.await(read);
    return true;
  }
}
