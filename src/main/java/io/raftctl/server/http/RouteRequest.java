package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.raftctl.node.Cancellation;
import io.raftctl.service.Credentials;
import io.raftctl.service.RequestException;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.store.request.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A complete HTTP request.
///
/// @param path the path without the query
/// @param query the parameters. The values of one that was given more than once are separated by
///   commas
/// @param repeated the parameters that were given more than once
/// @param provenance the origin of the request
/// @param client the credentials of the client
/// @param headers those of [#HEADERS] that are given
/// @param body at most [RequestBody#bytesMax] bytes; never changed
/// @param memory the part of the node's budget that the answer may use
/// @param cancellation whether the client has given up
@SuppressWarnings("ArrayRecordComponent") // Requests are never compared.
public record RouteRequest(
    String method,
    String path,
    Map<String, String> query,
    List<String> repeated,
    RequestOrigin provenance,
    Credentials client,
    Map<String, String> headers,
    byte[] body,
    DisconnectWatch onDisconnect,
    RequestMemory memory,
    Cancellation cancellation) {
  /// Used only for answers that may take very long, because a client that closes only its sending
  /// side then gets no answer.
  @FunctionalInterface
  public interface DisconnectWatch {
    /// @param action runs if the client closes the connection before it has the whole answer
    /// @param endsSoon whether a stopping node finishes the answer
    void watch(Runnable action, boolean endsSoon);
  }

  /// The request headers that are passed on to the routes.
  private static final List<String> HEADERS =
      List.of(
          "If-Match",
          "If-None-Match",
          "Last-Event-ID",
          "Prefer",
          "Grpc-Metadata-Hasleader",
          "Grpc-Timeout",
          RequestClient.MEMBER);

  /// Decodes the path strictly: two keys of the store must not become the same one.
  ///
  /// @param target the request's target, with one character for each byte that was sent
  private static String path(String target) {
    byte[] path = new QueryStringDecoder(target, ISO_8859_1).path().getBytes(ISO_8859_1);
    String text = Bytes.wrap(path).exactText();
    if (text == null) {
      throw new IllegalArgumentException("the path is not UTF-8");
    }
    return text.isEmpty() ? "/" : text;
  }

  /// @param isTls whether the request came over TLS
  /// @throws IllegalArgumentException if the target cannot be decoded
  public static RouteRequest of(
      HttpRequest head, boolean isTls, Credentials client, DisconnectWatch onDisconnect) {
    // A client that uses this node as a proxy also sends scheme and host (RFC 9112, 3.2.2).
    String target = head.uri().replaceFirst("(?i)^https?://[^/?]*", "");
    QueryStringDecoder decoder = new QueryStringDecoder(target);
    Map<String, String> query = new TreeMap<>();
    List<String> repeated = new ArrayList<>();
    for (Map.Entry<String, List<String>> given : decoder.parameters().entrySet()) {
      query.put(given.getKey(), String.join(",", given.getValue()));
      if (given.getValue().size() > 1) {
        repeated.add(given.getKey());
      }
    }
    Map<String, String> headers = new TreeMap<>();
    for (String name : HEADERS) {
      if (head.headers().contains(name)) {
        headers.put(name, String.join(",", head.headers().getAll(name)));
      }
    }
    return new RouteRequest(
        head.method().name(),
        path(target),
        query,
        repeated,
        RequestOrigin.of(head.headers(), isTls),
        client,
        headers,
        new byte[0],
        onDisconnect,
        RequestMemory.UNLIMITED,
        Cancellation.NEVER);
  }

  /// The request that has this head.
  public RouteRequest with(byte[] whole, RequestMemory limited, Cancellation ofClient) {
    return new RouteRequest(
        method,
        path,
        query,
        repeated,
        provenance,
        client,
        headers,
        whole,
        onDisconnect,
        limited,
        ofClient);
  }

  public RouteRequest withPath(String other) {
    return new RouteRequest(
        method,
        other,
        query,
        repeated,
        provenance,
        client,
        headers,
        body,
        onDisconnect,
        memory,
        cancellation);
  }

  /// The route as `GET /path`. HEAD has the route of GET; the connection leaves out the body.
  public String route() {
    return (method.equals("HEAD") ? "GET" : method) + " " + path;
  }

  /// Whether the sender says that it is a node. Only its credentials can prove that.
  public boolean isFromMember() {
    return headers.containsKey(RequestClient.MEMBER);
  }

  /// The body, which is a JSON object with no other fields than these.
  public JsonRequest json(String... fields) {
    return JsonRequest.parse(body, List.of(fields));
  }

  /// A whole number in the query; null if it is missing.
  public @Nullable Long number(String name, long min, long max) {
    String text = query.get(name);
    if (text == null) {
      return null;
    }
    long number = text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    if (number < min || number > max) {
      String range = max == Long.MAX_VALUE ? ", at least " + min : " from " + min + " to " + max;
      throw RequestException.invalid("'" + name + "' must be a whole number" + range);
    }
    return number;
  }

  /// A truth value in the query; null if it is missing. A name without a value is true.
  public @Nullable Boolean flag(String name) {
    return switch (query.get(name)) {
      case null -> null;
      case "true", "" -> Boolean.TRUE;
      case "false" -> Boolean.FALSE;
      default -> throw RequestException.invalid("'" + name + "' must be true or false");
    };
  }

  /// Refuses unknown and repeated parameters.
  ///
  /// @param known the parameters of the route
  public void requireParameters(List<String> known) {
    for (String name : query.keySet()) {
      if (!known.contains(name)) {
        throw RequestException.invalid(
            known.isEmpty()
                ? "unknown parameter '%s'; this route has none".formatted(name)
                : "unknown parameter '%s'; the parameters are %s"
                    .formatted(name, String.join(", ", known)));
      }
    }
    if (!repeated.isEmpty()) {
      throw RequestException.invalid("the parameter '" + repeated.getFirst() + "' is given twice");
    }
  }
}
