package io.raftctl.server;

import static io.raftctl.security.ClientRole.BREAK;
import static io.raftctl.security.ClientRole.METRICS;
import static io.raftctl.security.ClientRole.OPERATE;
import static io.raftctl.security.ClientRole.READ;
import static io.raftctl.security.ClientRole.WRITE;
import static io.raftctl.server.http.HttpProblems.line;
import static io.raftctl.server.http.RouteResponse.ok;
import static io.raftctl.server.routes.Route.Trait.CROSS_ORIGIN;
import static io.raftctl.server.routes.Route.Trait.MEMBERS_ONLY;
import static io.raftctl.server.routes.Route.Trait.SHOWS_ALL_KEYS;
import static io.raftctl.server.routes.Route.Trait.STORE;
import static io.raftctl.server.routes.Route.Trait.TEXT;
import static io.raftctl.server.routes.Route.Trait.WAITS;
import static io.raftctl.server.routes.Route.Trait.WITHOUT_USER;
import static io.raftctl.server.routes.Route.blocking;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftctl.security.ClientRole;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.server.etcd.HealthProbe;
import io.raftctl.server.etcd.json.JsonGateway;
import io.raftctl.server.http.RequestClient;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.server.metrics.NodeMetrics;
import io.raftctl.server.routes.AdminRoutes;
import io.raftctl.server.routes.AppliedKeys;
import io.raftctl.server.routes.CommandRoutes;
import io.raftctl.server.routes.CrossOrigin;
import io.raftctl.server.routes.KeyRoutes;
import io.raftctl.server.routes.LivePage;
import io.raftctl.server.routes.Login;
import io.raftctl.server.routes.MachineRoutes;
import io.raftctl.server.routes.Route;
import io.raftctl.server.routes.Router;
import io.raftctl.server.routes.ToolRoutes;
import io.raftctl.server.routes.UsageRoute;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.lifecycle.AssembledServices;
import io.raftctl.service.store.StoreService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// All routes of a node, by port, each with the role that it needs (docs/use/http.md).
final class RouteTable {
  /// The routes of the client port that the page uses.
  private static final List<String> OF_THE_PAGE =
      List.of(
          "/v1/events",
          "/v1/cluster",
          "/v1/health",
          "/v1/keys",
          "/v1/submit",
          "/v1/block",
          "/v1/unblock");

  /// The routes with which a new member of `raftctl etcd` finds its id.
  private static final List<String> FOR_NEW_MEMBERS = List.of("GET /v1/status", "GET /v1/members");

  private final LocalMember served;
  private final EtcdSettings settings;
  private final NodeServices services;
  private final AssembledServices assembled;
  private final LivePage page;
  private final UnaryOperator<String> loginForm;
  private final NodeMetrics metrics;

  RouteTable(
      LocalMember served,
      EtcdSettings settings,
      NodeServices services,
      LivePage page,
      UnaryOperator<String> loginForm,
      NodeMetrics metrics) {
    this.served = served;
    this.settings = settings;
    this.services = services;
    this.assembled = services.assembled();
    this.page = page;
    this.loginForm = loginForm;
    this.metrics = metrics;
  }

  LocalMember served() {
    return served;
  }

  NodeServices services() {
    return services;
  }

  NodeMetrics metrics() {
    return metrics;
  }

  /// The peer port of `raftctl etcd`. Members pass on the requests of the web UI and of `block`.
  Routes forMembers(AccessControl access) {
    List<Route> table = new ArrayList<>(own());
    table.removeIf(route -> !isOfThePage(route) && !FOR_NEW_MEMBERS.contains(route.pattern()));
    table.replaceAll(route ->
        route.with(FOR_NEW_MEMBERS.contains(route.pattern()) ? WITHOUT_USER : MEMBERS_ONLY));
    table.add(version());
    table.add(unknown().with(MEMBERS_ONLY));
    return router(table, access);
  }

  private static boolean isOfThePage(Route route) {
    return OF_THE_PAGE.stream().anyMatch(route.pattern()::endsWith);
  }

  Routes forClients(AccessControl access) {
    List<Route> table = new ArrayList<>(own());
    table.addAll(monitoring());
    if (settings.isOfEtcdCommand()) {
      table.replaceAll(route -> route.role() == METRICS ? route.with(WITHOUT_USER) : route);
    }
    StoreService store = assembled.store();
    if (store != null) {
      KeyRoutes keys = new KeyRoutes(store);
      JsonGateway gateway = services.gateway(access);
      table.addAll(
          List.of(
              blocking("GET /kv/*", READ, keys::get).takes("prefix", "watch", "from").with(STORE),
              blocking("PUT /kv/*", WRITE, keys::put).takes("lease").with(STORE),
              blocking("DELETE /kv/*", WRITE, keys::delete).takes("prefix").with(STORE),
              blocking("GET /v1/usage", READ, new UsageRoute(store)::answer)
                  .takes("prefix", "depth", "limit", "separator"),
              version()));
      if (settings.api().hasGateway()) {
        for (String pattern : List.of("* /v3/*", "* /v3beta/*")) {
          // The method behind a path of the gateway checks the user and the role.
          table.add(
              Route.of(pattern, READ, gateway::answer).takesAny().with(WITHOUT_USER, CROSS_ORIGIN));
        }
      }
    }
    table.add(unknown());
    return router(table, access);
  }

  private static Route version() {
    return quick("GET /version", READ, RouteTable::etcdVersion)
        .takesAny()
        .with(WITHOUT_USER, CROSS_ORIGIN);
  }

  private static RouteResponse etcdVersion() {
    String server = EtcdSettings.VERSION;
    String cluster = server.substring(0, server.lastIndexOf('.')) + ".0";
    return RouteResponse.json(
        200,
        "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}"
            .formatted(server, cluster, EtcdSettings.STORAGE_VERSION));
  }

  private List<Route> own() {
    CommandRoutes commands = new CommandRoutes(served, assembled.commands());
    AdminRoutes admin =
        new AdminRoutes(
            served, assembled.admin(), assembled.members(), assembled.tokens(), services.log());
    return List.of(
        Route.of("POST /v1/submit", WRITE, commands::submit).takes("node"),
        Route.of("POST /v1/read", READ, commands::read).with(WAITS),
        Route.of("POST /v1/outcome", WRITE, commands::outcome),
        Route.of("GET /v1/snapshot", OPERATE, commands::snapshot).takes("timeoutMillis", "stale"),
        Route.of("POST /v1/snapshot", OPERATE, commands::storeSnapshot),
        quick("GET /v1/status", READ, () -> ok(served.report().json())),
        blocking("GET /v1/cluster", READ, (_, _) -> ok(assembled.admin().cluster().join().json())),
        blocking("GET /v1/health", READ, (_, _) -> ok(assembled.health().cluster().json())),
        blocking("GET /v1/log", READ, admin::log)
            .takes("from", "waitMillis")
            .with(SHOWS_ALL_KEYS, WAITS),
        Route.of("GET /v1/events", READ, this::events)
            .takes("after", "follow", "node", "record")
            .with(SHOWS_ALL_KEYS),
        blocking("GET /v1/keys", READ, this::keys).takes("node").with(SHOWS_ALL_KEYS),
        quick("GET /v1/members", READ, () -> ok(assembled.members().list().json())),
        blocking("POST /v1/members", OPERATE, admin::changeMembers),
        Route.of("POST /v1/leader/transfer", OPERATE, admin::transfer),
        quick("GET /v1/tokens", OPERATE, () -> ok(assembled.tokens().list().json())),
        blocking("POST /v1/tokens", OPERATE, admin::createToken),
        blocking("POST /v1/tokens/revoke", OPERATE, admin::revokeToken),
        blocking("POST /v1/log-level", OPERATE, admin::setLogLevel),
        blocking("POST /v1/delay", BREAK, admin::delay),
        blocking("POST /v1/block", BREAK, (request, it) -> admin.changeLinks(request, it, true)),
        blocking(
            "POST /v1/unblock", BREAK, (request, it) -> admin.changeLinks(request, it, false)));
  }

  private CompletableFuture<RouteResponse> events(RouteRequest request, Caller caller) {
    admitLogReadIfAuthMayBeOn(caller);
    return completedFuture(page.events(request, RequestClient.onBehalfOf(caller)));
  }

  private RouteResponse keys(RouteRequest request, Caller caller) {
    StoreService store = assembled.store();
    if (store == null) {
      throw RequestException.noRoute(request.route());
    }
    admitLogReadIfAuthMayBeOn(caller);
    assembled.commands().admission().requireKnownUsers(caller);
    return new AppliedKeys(served, store).answer(request, caller);
  }

  /// The page shows keys and the end of the log. In a cluster of `raftctl node` without users, it
  /// also shows a node that has had no leader since its start.
  private void admitLogReadIfAuthMayBeOn(Caller caller) {
    if (settings.isOfEtcdCommand() || served.node().access().users().isUsed()) {
      assembled.commands().admission().admitLogRead(caller);
    }
  }

  /// Tools look for the metrics and the health of an etcd on the ports for clients.
  private List<Route> monitoring() {
    Route metrics = blocking("GET /metrics", METRICS, this::metrics).takesAny();
    StoreService store = assembled.store();
    if (store == null) {
      return List.of(metrics);
    }
    HealthProbe probe = new HealthProbe(served, store, assembled.admin());
    List<Route> table = new ArrayList<>(List.of(metrics));
    table.add(
        Route.of("GET /health", READ, probe::health).takesAny().with(WITHOUT_USER, CROSS_ORIGIN));
    for (String path : List.of("/livez", "/livez/*", "/readyz", "/readyz/*")) {
      table.add(blocking("* " + path, READ, probe::checks).takesAny().with(TEXT, WITHOUT_USER));
    }
    return List.copyOf(table);
  }

  /// A port for monitoring is often open to more hosts than the other ports, so it has few routes.
  Routes forMonitoring(AccessControl access) {
    List<Route> table = new ArrayList<>(monitoring());
    table.replaceAll(route -> route.with(WITHOUT_USER));
    table.add(unknown("/metrics, /health, /livez and /readyz"));
    return router(table, access);
  }

  /// The page that shows the cluster, the routes that it uses, and the routes for tools.
  Routes forOperators(AccessControl access) {
    Login login = new Login(access, page::page, loginForm);
    ToolRoutes tools = new ToolRoutes(served);
    MachineRoutes machine = new MachineRoutes(served.faults());
    List<Route> table = new ArrayList<>(own());
    table.removeIf(route -> !isOfThePage(route));
    table.addAll(
        List.of(
            blocking("GET /", null, login::show).takesAny(),
            blocking("POST /", null, login::submit).takesAny(),
            tool("/block", BREAK, (request, _) -> tools.changeLinks(request, true)),
            tool("/unblock", BREAK, (request, _) -> tools.changeLinks(request, false)),
            tool("/disk", BREAK, (request, _) -> machine.disk(request)),
            tool("/clock", BREAK, (request, _) -> machine.clock(request)),
            tool("/status", READ, (_, _) -> ok(served.report().json())),
            tool("/metrics", METRICS, this::metrics),
            tool("/test", null, (_, _) -> line(204, "")),
            tool("/livez", null, (_, _) -> tools.live()),
            tool("/readyz", null, (_, _) -> tools.ready()),
            unknown(
                "/, /block, /unblock, /disk, /clock, /test, /status, /metrics, /livez, /readyz, "
                    + String.join(", ", OF_THE_PAGE))));
    return router(table, access);
  }

  private Routes router(List<Route> table, AccessControl access) {
    int commandBytesMax = assembled.commands().admission().commandBytesMax();
    return new Router(
        table,
        access,
        served::hosts,
        services.reports(),
        commandBytesMax,
        new CrossOrigin(settings.api().origins()));
  }

  /// A route for which GET and POST have the same effect, so that `curl http://HOST:9090/block`
  /// works. `/disk` and `/clock` only show the state if there are no parameters.
  private static Route tool(String path, @Nullable ClientRole role, Route.Steps steps) {
    Route.Steps checked =
        (request, caller) -> {
          if (!List.of("GET", "HEAD", "POST").contains(request.method())) {
            return line(405, "unknown method; use GET or POST");
          }
          boolean changes = role == BREAK && (path.endsWith("block") || !request.query().isEmpty());
          return changes && request.method().equals("HEAD")
              ? line(405, "HEAD cannot change anything; use GET or POST for " + path)
              : steps.answer(request, caller);
        };
    return blocking("* " + path, role, checked).takesAny().with(TEXT);
  }

  private static Route quick(String pattern, ClientRole role, Supplier<RouteResponse> answer) {
    return Route.of(pattern, role, (_, _) -> completedFuture(answer.get()));
  }

  private static Route unknown() {
    return Route.of(
            "* *",
            READ,
            (request, _) -> {
              throw RequestException.noRoute(request.route());
            })
        .takesAny();
  }

  private static Route unknown(String paths) {
    return quick("* *", READ, () -> line(404, "there is no such path; the paths are " + paths))
        .takesAny()
        .with(TEXT);
  }

  /// The first request loads a library, which may take long.
  private RouteResponse metrics(RouteRequest request, Caller caller) {
    try {
      return new RouteResponse(200, NodeMetrics.CONTENT_TYPE, metrics.text());
    } catch (IOException e) {
      return line(500, "the metrics cannot be written: " + e.getMessage());
    }
  }
}
