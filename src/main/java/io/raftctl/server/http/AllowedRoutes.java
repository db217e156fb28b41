package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftctl.api.ErrorCode;
import io.raftctl.page.LoginPage;
import io.raftctl.security.ClientRole;
import io.raftctl.security.Permissions;
import io.raftctl.service.AccessControl;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// Passes a request on if its client has the needed role, and refuses it otherwise. Probes of
/// health need no role.
///
/// A browser cannot send a token in a header when it opens a page. So the page asks for the token,
/// and the browser then sends it as a cookie. No script can read the cookie, and requests from
/// other sites do not contain it.
///
/// @param hasPage whether `GET /` is the live page
public record AllowedRoutes(Routes routes, AccessControl access, boolean hasPage)
    implements Routes {
  private static final Set<String> FOR_ALL = Set.of("/livez", "/readyz", "/test");

  /// The services of etcd check the reads of `/v3` and `/kv` again themselves.
  private static final Set<String> READS_THAT_WAIT = Set.of("GET /v1/log", "POST /v1/read");

  /// The form has the address of the page, so that the browser keeps the part after `#`, which
  /// names a moment.
  private static final String LOGIN = "POST /";

  @Override
  public void handle(RouteRequest request, Consumer<RouteResponse> done) {
    if (FOR_ALL.contains(request.path())) {
      routes.handle(request, done);
      return;
    }
    try {
      if (hasPage && request.route().equals(LOGIN)) {
        done.accept(login(request));
        return;
      }
      String route = request.route();
      ClientRole needed = RequiredRole.ofRoute(route);
      Permissions client = access.check(request.client(), needed);
      if (AccessControl.isAct(needed)) {
        access.logAct(request.client(), client, route, ActDetails.of(request));
      }
      if (RequiredRole.showsAllKeys(route) || isPage(route)) {
        requireAllKeys(client);
      }
      routes.handle(request.allowed(client), answer -> done.accept(ifAllowed(request, answer)));
    } catch (RequestException refusal) {
      boolean needsToken = isPage(request.route()) && refusal.code() == ErrorCode.DENIED;
      done.accept(needsToken ? form(refusal.httpStatus(), "") : JsonText.problem(refusal));
    }
  }

  private boolean isPage(String route) {
    return hasPage && route.equals("GET /");
  }

  private static void requireAllKeys(Permissions client) throws RequestException {
    if (!client.prefix().isEmpty()) {
      throw new RequestException(
          ErrorCode.DENIED,
          "%s may only use keys that begin with '%s', and this shows all keys"
              .formatted(client.holder(), client.prefix()),
          "use a token without --prefix");
    }
  }

  /// A read may have waited, and shows the state after that time. A request that changes something
  /// gets its answer in any case, because a refusal would say that it was not done.
  private RouteResponse ifAllowed(RouteRequest request, RouteResponse answer) {
    if (READS_THAT_WAIT.contains(request.route())) {
      try {
        checkAgain(request);
      } catch (RequestException refusal) {
        return JsonText.problem(refusal);
      }
    }
    return answer.whileAllowed(() -> checkAgain(request));
  }

  private void checkAgain(RouteRequest request) throws RequestException {
    Permissions _ = access.check(request.client(), RequiredRole.ofRoute(request.route()));
  }

  private RouteResponse login(RouteRequest request) throws RequestException {
    if (request.provenance().foreign(List.of())) {
      throw RequestException.foreignPage();
    }
    Map<String, List<String>> fields =
        new QueryStringDecoder(new String(request.body(), UTF_8), false).parameters();
    String token = fields.getOrDefault("token", List.of("")).getFirst().strip();
    Credentials client = new Credentials(null, token, request.client().isPrivate());
    try {
      requireAllKeys(access.check(client, ClientRole.READ));
    } catch (RequestException refusal) {
      return form(refusal.httpStatus(), refusal.message());
    }
    // A token that is known has no characters with a meaning in a header.
    return new RouteResponse(303, "text/plain", new byte[0])
        .with("Location", "/")
        .with(
            "Set-Cookie",
            RequestClient.cookieName(request.provenance().host())
                + "="
                + token
                + "; Path=/; Secure; HttpOnly; SameSite=Strict; Max-Age=2592000");
  }

  private static RouteResponse form(int status, String problem) {
    return new RouteResponse(status, RouteResponse.HTML, LoginPage.html(problem).getBytes(UTF_8));
  }

  @Override
  public RouteResponse refusal(Refusal refusal) {
    return routes.refusal(refusal);
  }
}
