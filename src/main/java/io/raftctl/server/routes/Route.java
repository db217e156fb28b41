package io.raftctl.server.routes;

import io.raftctl.security.ClientRole;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Blocking;
import io.raftctl.service.Caller;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One row of a port's table of routes.
///
/// @param pattern the method and the path. `*` stands for any method, or for the rest of a path
/// @param role the role that a client needs; null if it needs no credentials
/// @param parameters the parameters of the query; null if the route ignores unknown ones
public record Route(
    String pattern,
    @Nullable ClientRole role,
    Handler handler,
    @Nullable List<String> parameters,
    Set<Trait> traits) {
  /// The special rules of a route.
  public enum Trait {
    /// The answer may contain any key or command, so a client with limited keys is refused.
    SHOWS_ALL_KEYS,

    /// The route reads, and may wait before. The client is checked again before it gets the answer.
    WAITS,

    /// The route is for shell scripts. Its problems are a line of text.
    TEXT,

    /// The route takes its requests to the store through [ClientApi#HTTP].
    STORE,

    /// The route needs no user even with Auth on, or its handler checks the user.
    WITHOUT_USER,

    /// The route refuses requests that no node has sent.
    MEMBERS_ONLY,

    /// Pages of other sites may use the route, if [CrossOrigin] names them.
    CROSS_ORIGIN
  }

  /// Answers a request without waiting, because the thread that serves all connections calls it,
  /// unless the body is large. It may throw a problem.
  @FunctionalInterface
  public interface Handler {
    CompletableFuture<RouteResponse> answer(RouteRequest request, Caller caller);
  }

  /// Answers a request on a thread of its own.
  @FunctionalInterface
  public interface Steps {
    RouteResponse answer(RouteRequest request, Caller caller) throws InterruptedException;
  }

  /// A route without parameters.
  public static Route of(String pattern, @Nullable ClientRole role, Handler handler) {
    return new Route(pattern, role, handler, List.of(), Set.of());
  }

  /// A route without parameters, whose code may wait.
  public static Route blocking(String pattern, @Nullable ClientRole role, Steps steps) {
    return of(
        pattern, role, (request, caller) -> Blocking.start(() -> steps.answer(request, caller)));
  }

  /// Whether the route shows no data, like a health probe.
  boolean isForAnybody() {
    return traits.contains(role == null ? Trait.TEXT : Trait.WITHOUT_USER);
  }

  public Route takes(String... known) {
    return new Route(pattern, role, handler, List.of(known), traits);
  }

  /// The same route, for a handler that checks its parameters itself, or ignores them.
  public Route takesAny() {
    return new Route(pattern, role, handler, null, traits);
  }

  public Route with(Trait... special) {
    return new Route(
        pattern,
        role,
        handler,
        parameters,
        Set.copyOf(Stream.concat(traits.stream(), Stream.of(special)).toList()));
  }
}
