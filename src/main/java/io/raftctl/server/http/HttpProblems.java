package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.service.RequestException;

/// Converts problems to responses of HTTP.
public final class HttpProblems {
  private HttpProblems() {}

  public static RouteResponse json(RequestException problem) {
    return json(status(problem.code()), problem);
  }

  public static RouteResponse json(int status, RequestException problem) {
    return RouteResponse.json(status, JsonWriter.string(problem.problem().toJson()));
  }

  /// The problem as one line of text.
  public static RouteResponse line(RequestException problem) {
    return line(status(problem.code()), problem.problem().line());
  }

  public static RouteResponse line(int status, String text) {
    return new RouteResponse(status, "text/plain", (text + "\n").getBytes(UTF_8));
  }

  public static int status(ErrorCode code) {
    return switch (code) {
      case INVALID, USAGE -> 400;
      case DENIED -> 403;
      case NOT_FOUND -> 404;
      case CANCELLED, NEGATIVE -> 409;
      case EXPIRED -> 410;
      case TOO_LARGE -> 413;
      case NOT_LEADER -> 421;
      case FAILED -> 500;
      case UNAVAILABLE -> 503;
      case INDETERMINATE -> 504;
    };
  }

  /// The problem of a request that was not read completely.
  public static RequestException of(Routes.Refusal refusal, int commandBytesMax) {
    return switch (refusal) {
      case MALFORMED ->
          RequestException.invalid(
              "this is not HTTP/1.1, its URL or header is too long, or its URL is not"
                  + " percent-encoded UTF-8");
      case ENCODED -> RequestException.invalid("unknown transfer encoding; use 'chunked'");
      case TOO_LARGE -> new RequestException(Problem.tooLarge(commandBytesMax));
      case BUSY ->
          new RequestException(
              ErrorCode.UNAVAILABLE,
              "the node is busy with other large requests",
              "nothing was changed; try again");
    };
  }
}
