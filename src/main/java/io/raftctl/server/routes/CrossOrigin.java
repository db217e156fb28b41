package io.raftctl.server.routes;

import static java.util.Objects.requireNonNull;

import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import java.util.List;

/// The web pages of other sites that may use etcd's routes, as `--cors` names them.
///
/// @param origins such as `https://example.com`; `*` allows all
public record CrossOrigin(List<String> origins) {
  public static final CrossOrigin NONE = new CrossOrigin(List.of());

  boolean allows(Route route, RouteRequest request) {
    String origin = request.provenance().origin();
    return origin != null
        && route.traits().contains(Route.Trait.CROSS_ORIGIN)
        && (origins.contains("*") || origins.contains(origin));
  }

  /// The response with the headers that let a browser show it to the page, if that is allowed.
  RouteResponse share(Route route, RouteRequest request, RouteResponse response) {
    if (!allows(route, request)) {
      return response;
    }
    String origin = origins.contains("*") ? "*" : requireNonNull(request.provenance().origin());
    return response
        .with("Access-Control-Allow-Origin", origin)
        .with("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
        .with("Access-Control-Allow-Headers", "accept, content-type, authorization")
        .with("Vary", "Origin");
  }
}
