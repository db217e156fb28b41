package io.raftctl.server.routes;

import static io.raftctl.server.http.HttpProblems.line;

import io.raftctl.api.ErrorCode;
import io.raftctl.health.DutyReport;
import io.raftctl.node.Lifecycle;
import io.raftctl.node.NodeStatus;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import java.util.List;
import java.util.Optional;

/// The routes for tools and probes on the operators' port. Most answer with one line of text.
public final class ToolRoutes {
  private final LocalMember served;

  public ToolRoutes(LocalMember served) {
    this.served = served;
  }

  /// `/block` and `/unblock`. The names that `/v1/block` takes are refused, because the client may
  /// mean another node. Other parameters are ignored, as in release 0.1.0.
  public RouteResponse changeLinks(RouteRequest request, boolean cuts) {
    for (String name : List.of("node", "from", "to")) {
      if (request.query().containsKey(name)) {
        throw new RequestException(
            ErrorCode.INVALID,
            "%s has no parameter '%s', and acts on this node only".formatted(request.path(), name),
            "use POST /v1" + request.path());
      }
    }
    var _ = served.faults().change(null, cuts);
    return line(204, "");
  }

  /// Whether the node has not halted. A halted node must be restarted.
  public RouteResponse live() {
    String halted = served.node().halted();
    return halted == null ? line(200, "ok") : line(503, "halted: " + halted);
  }

  /// Whether a rolling restart may stop the next node.
  public RouteResponse ready() {
    Lifecycle lifecycle = served.node().lifecycle();
    NodeStatus status = served.node().status();
    if (lifecycle.state() == Lifecycle.State.HALTED) {
      return live();
    }
    String corruption = served.node().corruption();
    String damage = corruption.isEmpty() ? "" : "; " + corruption;
    if (lifecycle.isReady(status)) {
      Optional<DutyReport> obstacle = served.node().obstacle();
      if (obstacle.isPresent()) {
        return line(503, "this node " + obstacle.get().text() + damage);
      }
      String disk = status.obstacles().diskFull() ? "; the disk of this node is full" : "";
      String memory =
          status.obstacles().memoryFull()
              ? "; the memory of this node is full or at its quota"
              : "";
      return line(200, "ok, node " + status.leader() + " leads" + disk + memory + damage);
    }
    String activity = "this node " + lifecycle.state().activity();
    if (lifecycle.isEnding()) {
      return line(503, activity);
    }
    return status.leader() == null
        ? line(503, "no leader is known" + damage)
        : line(
            503,
            "node %s leads, and %s: it has applied %d entries"
                .formatted(status.leader(), activity, status.log().appliedIndex()));
  }
}
