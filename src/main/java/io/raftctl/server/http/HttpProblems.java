package io.raftctl.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonWriter;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.service.RequestException;

/// Converts problems to responses of HTTP.
public final class HttpProblems {
  static final Problem MALFORMED =
      RequestException.invalid(
              "this is not HTTP/1.1, its URL or header is too long, or its URL is not"
                  + " percent-encoded UTF-8")
          .problem();

  /// The end of such a body is unknown.
  static final Problem ENCODED =
      RequestException.invalid("unknown transfer encoding; use 'chunked'").problem();

  static final Problem BUSY =
      new Problem(
          ErrorCode.UNAVAILABLE,
          "the node is busy with other large requests",
          "nothing was changed; try again");

  private HttpProblems() {}

  public static RouteResponse json(RequestException problem) {
    return json(problem.code().httpStatus(), problem);
  }

  public static RouteResponse json(int status, RequestException problem) {
    return RouteResponse.json(status, JsonWriter.string(problem.problem().toJson()));
  }

  /// The problem as one line of text.
  public static RouteResponse line(RequestException problem) {
    return line(problem.code().httpStatus(), problem.problem().line());
  }

  public static RouteResponse line(int status, String text) {
    return new RouteResponse(status, "text/plain", (text + "\n").getBytes(UTF_8));
  }
}
