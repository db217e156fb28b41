package io.raftctl.server.routes;

import static io.raftctl.server.http.HttpProblems.line;

import io.raftctl.api.ErrorCode;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.node.Readiness;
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
  /// mean another node. Other parameters are ignored.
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
    Node node = served.node();
    if (node.halted() != null) {
      return live();
    }
    NodeStatus status = node.status();
    String corruption = node.corruption();
    String damage = corruption.isEmpty() ? "" : "; " + corruption;
    Optional<String> obstacle = Readiness.obstacle(node);
    if (obstacle.isPresent()) {
      return line(503, obstacle.get() + damage);
    }
    String disk = status.obstacles().diskFull() ? "; the disk of this node is full" : "";
    String memory =
        status.obstacles().memoryFull() ? "; the memory of this node is full or at its quota" : "";
    return line(200, "ok, node " + status.leader() + " leads" + disk + memory + damage);
  }
}
