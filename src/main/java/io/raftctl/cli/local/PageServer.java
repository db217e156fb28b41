package io.raftctl.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Exchange;
import io.raftctl.api.Json;
import io.raftctl.api.JsonData;
import io.raftctl.api.Problem;
import io.raftctl.api.Viewer;
import io.raftctl.cli.page.EventRecording;
import io.raftctl.health.ClusterHealth;
import io.raftctl.health.Controls;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.page.ClusterPage;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.LibraryLogging;
import io.raftctl.server.http.HttpPort;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.JsonRequest;
import io.raftctl.server.http.PortTls;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.server.live.LiveEvents;
import io.raftctl.server.routes.LivePage;
import io.raftctl.service.Limits;
import io.raftctl.service.RequestException;
import io.raftctl.transport.grpc.IoThread;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/// Serves the live page of a local cluster on a port of its own.
///
/// It works whichever nodes run, because it reads the events of all nodes itself. A new page also
/// gets the recorded events, which nodes lose when they end. Requests that need a node go to the
/// leader, or to another node that answers. It has only those routes of a node that the page needs,
/// and also `POST /v1/process`, which kills, starts, pauses and resumes nodes.
///
/// It asks the nodes with the owner's certificate or token. If the cluster has either, each path
/// must begin with a secret. A cookie would also reach the ports of other users.
final class PageServer implements Routes, AutoCloseable {
  private static final int CONNECTIONS_MAX = 64;

  /// The page's port is the nodes' first port plus this number. If that port is not available, any
  /// free one is used.
  private static final int PORT_DISTANCE = 2000;

  private static final int PORT_MAX = 65_535;

  /// The time limit for the answer of a node, at the usual speed of the cluster.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(10);

  private static final int NOT_LEADER = 421;

  private final LocalCluster cluster;
  private final LivePage page;
  private final IoThread io = new IoThread("page");
  private final HttpPort port;
  private final String secretPath = "/" + UUID.randomUUID();

  /// @param recording records `events`
  /// @throws IOException if there is no free port
  PageServer(LocalCluster cluster, LiveEvents events, EventRecording recording) throws IOException {
    this.cluster = cluster;
    String title = "cluster " + cluster.description().cluster();
    Duration timeout = cluster.description().stretched(Limits.TIMEOUT_DEFAULT);
    this.page =
        new LivePage(
            viewer -> ClusterPage.live(title, viewer, true, true, timeout),
            events.after(recording));
    LibraryLogging.redirect(_ -> {}); // Its lines would appear in the middle of the prompt.
    this.port = bind();
    port.start();
  }

  private HttpPort bind() throws IOException {
    int usual = cluster.description().basePort().orElse(PORT_MAX) + PORT_DISTANCE;
    try {
      return bind(usual > PORT_MAX ? 0 : usual);
    } catch (IOException e) {
      return bind(0);
    }
  }

  private HttpPort bind(int number) throws IOException {
    PortTls tls = PortTls.none(_ -> {}); // The page is for browsers on this machine.
    var address = new InetSocketAddress(InetAddress.ofLiteral(Ports.HOST), number);
    return HttpPort.bind(address, this, CONNECTIONS_MAX, io, tls);
  }

  /// Whether the nodes would refuse other users of this machine.
  private boolean isPrivate() {
    ClientCredentials owner = cluster.credentials();
    return owner.identity() != null || owner.token().get() != null;
  }

  URI address() {
    return URI.create(
        "http://" + Ports.HOST + ":" + port.port() + (isPrivate() ? secretPath + "/" : ""));
  }

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    Thread.ofVirtual().name(request.path()).start(() -> done.accept(answer(request)));
  }

  /// The request without the secret in its path.
  ///
  /// @throws RequestException if it may come from another user or another site
  private RouteRequest admit(RouteRequest request) {
    if (request.method().equals("POST") && request.provenance().foreign(List.of())) {
      throw RequestException.foreignPage();
    }
    if (request.provenance().mayBeRebound(List::of)) {
      throw RequestException.unknownHost();
    }
    String path = request.path();
    byte[] start = Arrays.copyOf(path.getBytes(UTF_8), secretPath.length());
    if (MessageDigest.isEqual(start, secretPath.getBytes(UTF_8))) {
      return request.withPath(path.substring(secretPath.length()));
    }
    if (isPrivate()) {
      throw new RequestException(
          ErrorCode.DENIED,
          "this cluster has TLS or users, so its web UI serves only its owner",
          "type 'open' at the cluster's prompt");
    }
    return request;
  }

  private RouteResponse answer(RouteRequest sent) {
    try {
      RouteRequest request = admit(sent);
      return switch (request.route()) {
        case "GET /" -> page.page(Viewer.OWNER);
        case "GET /v1/events" -> page.events(request, Map.of());
        case "POST /v1/process" -> process(request);
        case "GET /v1/health" -> withOwnRemedies(forward(request));
        case "GET /v1/cluster",
            "GET /v1/keys",
            "POST /v1/submit",
            "POST /v1/block",
            "POST /v1/unblock" ->
            forward(request);
        default -> throw RequestException.noRoute(request.route());
      };
    } catch (RequestException problem) {
      return HttpProblems.json(problem);
    } catch (ClusterException e) {
      return HttpProblems.json(new RequestException(e.problem()));
    } catch (RuntimeException e) {
      return HttpProblems.json(
          new RequestException(ErrorCode.FAILED, "internal error: " + e, "please report it"));
    }
  }

  /// A node's remedies are those for hosts.
  private static RouteResponse withOwnRemedies(RouteResponse answer) {
    JsonObject json = Json.object(answer.body());
    ClusterHealth health = json == null ? null : ClusterHealth.of(json);
    return health == null ? answer : RouteResponse.ok(health.with(Controls.PAGE).json());
  }

  /// Changes the process of one node.
  private RouteResponse process(RouteRequest request) {
    request.requireParameters(List.of());
    JsonRequest json = JsonRequest.parse(request.body(), List.of("node", "action"));
    String id = json.string("node");
    if (id == null) {
      throw RequestException.invalid("'node' is missing");
    }
    String action = String.valueOf(json.string("action"));
    State wanted = stateAfter(action);
    cluster.catchUp();
    NodeProcess node = node(id);
    boolean done =
        switch (action) {
          case "kill" -> cluster.kill(node);
          case "start" -> cluster.start(node);
          case "pause" -> node.pause();
          default -> node.resume();
        };
    State now = node.state();
    String state = now.name().toLowerCase(Locale.ROOT);
    if (!done && now != wanted) { // A reader who presses a key twice repeats the action.
      throw new RequestException(
          ErrorCode.NEGATIVE, "cannot %s node %s: it is %s".formatted(action, id, state), "");
    }
    return RouteResponse.ok(JsonData.of("node", id).and("state", state));
  }

  private static State stateAfter(String action) {
    return switch (action) {
      case "kill" -> State.DOWN;
      case "start", "resume" -> State.RUNNING;
      case "pause" -> State.PAUSED;
      default -> throw RequestException.invalid("'action' must be kill, start, pause or resume");
    };
  }

  private NodeProcess node(String id) {
    String message = "there is no node '" + id + "'";
    String hint = "the nodes are " + String.join(", ", cluster.ids());
    return cluster
        .node(id)
        .orElseThrow(() -> new RequestException(ErrorCode.NOT_FOUND, message, hint));
  }

  /// Passes the request to the node that its parameter names. Without the parameter, the leader
  /// gets it, or else the first node that takes it. Paused nodes are left out: they accept
  /// requests, but do not answer them. A read goes to the next node if its node ends.
  private RouteResponse forward(RouteRequest request) {
    request.requireParameters(List.of("node"));
    String only = request.query().get("node");
    byte[] body = request.method().equals("POST") ? request.body() : null;
    String obstacle = "all nodes are paused";
    for (String address : only == null ? unpaused() : List.of(node(only).address())) {
      Deadline deadline = Deadline.after(cluster.description().stretched(ANSWER_MAX));
      Address node = Address.parseEndpoint(address);
      Exchange exchange =
          new Exchange(node, cluster.credentials(), request.path(), body, deadline).start();
      switch (exchange.await()) {
        case Exchange.Answered answer when only != null || answer.status() != NOT_LEADER -> {
          return new RouteResponse(answer.status(), "application/json", answer.body());
        }
        case Exchange.Answered _ -> obstacle = "no node leads";
        case Exchange.Failed(Problem lost)
            when body != null && lost.code() == ErrorCode.INDETERMINATE ->
            throw new RequestException(
                ErrorCode.INDETERMINATE, lost.message(), "it may still take effect");
        case Exchange.Failed(Problem unsent) -> obstacle = unsent.message();
      }
    }
    throw new RequestException(ErrorCode.UNAVAILABLE, obstacle, "nothing was changed; try again");
  }

  /// The addresses in the order in which to try them.
  private List<String> unpaused() {
    List<String> paused =
        cluster.nodes().stream()
            .filter(node -> node.state() == State.PAUSED)
            .map(NodeProcess::address)
            .toList();
    return cluster.endpoints().stream().filter(address -> !paused.contains(address)).toList();
  }

  @Override
  public void close() {
    port.close();
    io.close();
  }
}
