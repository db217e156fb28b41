package io.raftctl.server;

import io.raftctl.api.ErrorCode;
import io.raftctl.node.NodeStatus;
import io.raftctl.server.http.JsonText;
import io.raftctl.server.http.LivePage;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.RequestException;
import io.raftctl.service.ServedNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// The routes of the operators' port: the page that shows the cluster, the routes of the client
/// port that this page uses, and routes for tools. Most routes for tools answer with one line of
/// text.
///
/// For tools, GET and POST have the same effect, so that `curl http://HOST:9090/block` works.
final class OperatorRoutes implements Routes {
  /// The routes of the client port that the page uses.
  private static final List<String> OF_THE_PAGE =
      List.of("/v1/events", "/v1/cluster", "/v1/submit", "/v1/block", "/v1/unblock");

  private static final String PATHS =
      "/, /block, /unblock, /disk, /clock, /test, /status, /metrics, /livez, /readyz, "
          + String.join(", ", OF_THE_PAGE);

  private static final List<String> CHANGING = List.of("/block", "/unblock");

  /// These routes show the state if there are no parameters, and change it otherwise.
  private static final List<String> CHANGING_BY_PARAMETERS = List.of("/disk", "/clock");

  private final ServedNode served;
  private final NodeMetrics metrics;
  private final Routes clients;
  private final LivePage page;

  /// @param clients the routes of the client port
  OperatorRoutes(ServedNode served, NodeMetrics metrics, Routes clients, LivePage page) {
    this.served = served;
    this.metrics = metrics;
    this.clients = clients;
    this.page = page;
  }

  /// Answers most requests on a thread of their own, because some take long: `/block` may run `nft`
  /// or `iptables` to drop packets, and the first request for metrics loads a library.
  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    if (OF_THE_PAGE.contains(request.path())) {
      clients.handle(request, done);
      return;
    }
    Thread.ofVirtual().name("operator").start(Routes.answering(done, () -> answer(request)));
  }

  @Override
  public RouteResponse refusal(Refusal refusal) {
    return switch (refusal) {
      case MALFORMED ->
          line(
              400,
              "this is not HTTP/1.1, its URL or header is too long, or its URL is not"
                  + " percent-encoded UTF-8");
      case ENCODED -> line(400, "unknown transfer encoding; use 'chunked'");
      case TOO_LARGE -> line(413, "the body of the request is too large");
      case BUSY -> line(503, "the node is busy; try again later");
    };
  }

  private RouteResponse answer(RouteRequest request) {
    boolean looks = request.method().equals("HEAD");
    if (!looks && !request.method().equals("GET") && !request.method().equals("POST")) {
      return line(405, "unknown method; use GET or POST");
    }
    if (looks && changes(request)) {
      return line(405, "HEAD cannot change anything; use GET or POST for " + request.path());
    }
    try {
      return switch (request.path()) {
        case "/block" -> {
          served.requireNoForeignPage(request.provenance()::foreign);
          requireNoTarget(request);
          served.faults().block();
          yield line(204, "");
        }
        case "/unblock" -> {
          served.requireNoForeignPage(request.provenance()::foreign);
          requireNoTarget(request);
          served.faults().unblock();
          yield line(204, "");
        }
        case "/disk" -> {
          served.requireNoForeignPage(request.provenance()::foreign);
          yield MachineRoutes.disk(request, served.faults().machine().disk());
        }
        case "/clock" -> {
          served.requireNoForeignPage(request.provenance()::foreign);
          yield MachineRoutes.clock(request, served.faults().machine().clock());
        }
        case "/" -> page.page();
        case "/test" -> line(204, "");
        case "/status" -> RouteResponse.json(200, JsonText.status(served.status()));
        case "/metrics" -> new RouteResponse(200, NodeMetrics.CONTENT_TYPE, metrics.text());
        case "/livez" -> live();
        case "/readyz" -> ready();
        default -> line(404, "there is no such path; the paths are " + PATHS);
      };
    } catch (RequestException problem) {
      return line(problem.httpStatus(), problem.message() + "; " + problem.hint());
    } catch (IOException e) {
      return line(500, "the metrics cannot be written: " + e.getMessage());
    }
  }

  /// Refuses the names that `/v1/block` takes, because the client may mean another node. Other
  /// parameters are ignored, as in release 0.1.0.
  private static void requireNoTarget(RouteRequest request) throws RequestException {
    for (String name : List.of("node", "from", "to")) {
      if (request.query().containsKey(name)) {
        throw new RequestException(
            ErrorCode.INVALID,
            "%s has no parameter '%s', and acts on this node only".formatted(request.path(), name),
            "use POST /v1" + request.path());
      }
    }
  }

  private static boolean changes(RouteRequest request) {
    return CHANGING.contains(request.path())
        || (CHANGING_BY_PARAMETERS.contains(request.path()) && !request.query().isEmpty());
  }

  /// Whether the node has not halted. A halted node must be restarted.
  private RouteResponse live() {
    String halted = served.node().halted();
    return halted == null ? line(200, "ok") : line(503, "halted: " + halted);
  }

  /// Whether the node knows a leader, and has applied all that was committed at its start. A
  /// rolling restart may then stop the next node.
  private RouteResponse ready() {
    NodeStatus status = served.node().status();
    String halted = served.node().halted();
    if (halted != null) {
      return line(503, "halted: " + halted);
    }
    if (status.leader() == null && status.damage().any()) {
      return line(503, "no leader is known; " + status.damage().text());
    }
    if (status.leader() != null && !served.node().hasCaughtUpOnce()) {
      return line(
          503,
          "node %s leads, and this node is catching up: it has applied %d entries"
              .formatted(status.leader(), status.appliedIndex()));
    }
    return status.leader() == null
        ? line(503, "no leader is known")
        : line(
            200,
            "ok, node %s leads%s"
                .formatted(
                    status.leader(),
                    (status.diskFull() ? "; the disk of this node is full" : "")
                        + (status.memoryFull()
                            ? "; the memory of this node is full or at its quota"
                            : "")));
  }

  private static RouteResponse line(int status, String text) {
    return new RouteResponse(status, "text/plain", (text + "\n").getBytes(StandardCharsets.UTF_8));
  }
}
