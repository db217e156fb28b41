package io.raftctl.server.routes;

import io.raftctl.security.ClientRole;
import io.raftctl.server.connection.RequestReports;
import io.raftctl.server.http.HttpProblems;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.server.http.Routes;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import io.raftctl.service.ClientApi;
import io.raftctl.service.Permissions;
import io.raftctl.service.RequestException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the route of a request in the table of a port, checks the client, and calls the route.
public final class Router implements Routes {
  /// The largest body that a route gets on the thread that serves all connections.
  private static final int SMALL_BODY_BYTES_MAX = 32 << 10;

  private final Map<String, Route> exact = new HashMap<>();
  private final List<Route> prefixes = new ArrayList<>();
  private final AccessControl access;
  private final RequestReports reports;
  private final Supplier<List<String>> hosts;
  private final Route unknown;
  private final int commandBytesMax;
  private final CrossOrigin crossOrigin;

  /// @param table its last route takes the requests that no other one does
  /// @param hosts the hosts of the nodes, whose pages are not foreign
  ///   ([io.raftctl.server.http.RequestOrigin])
  public Router(
      List<Route> table,
      AccessControl access,
      Supplier<List<String>> hosts,
      RequestReports reports,
      int commandBytesMax,
      CrossOrigin crossOrigin) {
    this.crossOrigin = crossOrigin;
    this.commandBytesMax = commandBytesMax;
    this.reports = reports;
    this.access = access;
    this.hosts = hosts;
    this.unknown = table.getLast();
    for (Route route : table) {
      if (route.pattern().endsWith("*")) {
        prefixes.add(route);
      } else {
        exact.put(route.pattern(), route);
      }
    }
  }

  private Route find(RouteRequest request) {
    String anyMethod = "* " + request.path();
    Route route = exact.getOrDefault(request.route(), exact.get(anyMethod));
    if (route != null) {
      return route;
    }
    for (Route candidate : prefixes) {
      String front = candidate.pattern().substring(0, candidate.pattern().length() - 1);
      if (request.route().startsWith(front) || anyMethod.startsWith(front)) {
        return candidate;
      }
    }
    return unknown;
  }

  private Caller admit(Route route, RouteRequest request) {
    ClientApi api = route.traits().contains(Route.Trait.STORE) ? ClientApi.HTTP : ClientApi.RAFTCTL;
    if (route.traits().contains(Route.Trait.MEMBERS_ONLY) && !request.isFromMember()) {
      throw RequestException.onlyMembers();
    }
    ClientRole role = route.role();
    if (role == null) {
      return new Caller(api, Permissions.NONE);
    }
    if (route.traits().contains(Route.Trait.WITHOUT_USER)) {
      return access.admitWithoutUser(request.client(), api);
    }
    return route.traits().contains(Route.Trait.SHOWS_ALL_KEYS)
        ? access.admitToAllKeys(request.client(), role, api)
        : access.admit(request.client(), role, api);
  }

  @Override
  public RouteResponse refusal(RouteRequest head, RequestException reason) {
    Route route = find(head);
    return ended(begin(route, head), crossOrigin.share(route, head, refusal(reason)), reason);
  }

  @Override
  public @Nullable RouteResponse refuseHead(RouteRequest head) {
    Route route = find(head);
    try {
      var _ = admit(route, head);
      return null;
    } catch (RequestException refusal) {
      return ended(
          begin(route, head), crossOrigin.share(route, head, HttpProblems.json(refusal)), refusal);
    }
  }

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    Route route = find(request);
    Consumer<RouteResponse> shared =
        response -> done.accept(crossOrigin.share(route, request, response));
    if (request.method().equals("OPTIONS") && crossOrigin.allows(route, request)) {
      shared.accept(new RouteResponse(200, "text/plain", new byte[0])); // A browser asks first.
    } else {
      handle(route, request, shared);
    }
  }

  private void handle(Route route, RouteRequest request, Consumer<RouteResponse> done) {
    RequestReports.Running report = begin(route, request);
    Caller caller;
    try {
      caller =
          report
              .admitted(admit(route, request))
              .withMemory(request.memory())
              .withCancellation(request.cancellation());
    } catch (RequestException refusal) {
      done.accept(ended(report, HttpProblems.json(refusal), refusal));
      return;
    }
    var _ =
        dispatch(route, request, caller, report)
            .thenApply(answer -> {
              Runnable check = caller::current;
              if (route.traits().contains(Route.Trait.WAITS)) {
                check.run();
              }
              return ended(report, answer.whileAllowed(check), null);
            })
            .exceptionally(
                failure -> ended(report, problem(route, RequestException.of(failure)), failure))
            .thenAccept(done);
  }

  private RequestReports.Running begin(Route route, RouteRequest request) {
    return reports.begin(route.pattern().replace("* /", "/"), "", request.client());
  }

  private static RouteResponse ended(
      RequestReports.Running report, RouteResponse response, @Nullable Throwable failure) {
    report.end(Integer.toString(response.status()), failure);
    return response;
  }

  /// A large body gets a thread of its own, because parsing it would delay the heartbeats.
  @SuppressWarnings("FutureReturnValueIgnored") // The inner future is the result.
  private CompletableFuture<RouteResponse> dispatch(
      Route route, RouteRequest request, Caller caller, RequestReports.Running report) {
    if (request.body().length <= SMALL_BODY_BYTES_MAX) {
      return call(route, request, caller, report);
    }
    return Blocking.start(() -> call(route, request, caller, report))
        .thenCompose(response -> response);
  }

  private CompletableFuture<RouteResponse> call(
      Route route, RouteRequest request, Caller caller, RequestReports.Running report) {
    try {
      ClientRole role = route.role();
      if (role != null && role.isAct()) {
        report.logAct(request.route(), ActDetails.of(request));
      }
      if (route.parameters() != null) {
        request.requireParameters(route.parameters());
      }
      boolean mayChange = role == ClientRole.BREAK || !request.route().startsWith("GET ");
      if (mayChange
          && request.provenance().foreign(hosts.get())
          && !crossOrigin.allows(route, request)) {
        throw RequestException.foreignPage();
      }
      if (request.provenance().mayBeRebound(hosts)
          && !route.isForAnybody()
          && !crossOrigin.allows(route, request)) {
        throw RequestException.unknownHost();
      }
      return route.handler().answer(request, caller);
    } catch (RuntimeException refusal) {
      return CompletableFuture.failedFuture(refusal);
    }
  }

  private static RouteResponse problem(Route route, RequestException problem) {
    return route.traits().contains(Route.Trait.TEXT)
        ? HttpProblems.line(problem)
        : HttpProblems.json(problem);
  }

  @Override
  public int commandBytesMax() {
    return commandBytesMax;
  }

  @Override
  public RouteResponse refusal(RequestException refusal) {
    return problem(unknown, refusal);
  }
}
