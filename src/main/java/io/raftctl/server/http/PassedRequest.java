package io.raftctl.server.http;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.SingleRequest;
import io.raftctl.service.RequestException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.time.Duration;

/// Passes a request on to the client port of another node, and returns its answer. A page can send
/// requests only to the server that it came from, so this server asks the other nodes for it.
public final class PassedRequest {
  private static final int CONNECT_MILLIS_MAX = 1000;

  /// The additional time in which the node can report that the request's time has run out.
  private static final int ANSWER_MILLIS_MAX = 2000;

  private PassedRequest() {}

  /// Blocks until the answer is there.
  ///
  /// @param atMost the time that the request gives the node
  public static RouteResponse post(Address to, String path, byte[] body, Duration atMost)
      throws RequestException {
    boolean connected = false;
    try {
      HttpURLConnection open = SingleRequest.openPost(to.toString(), path, body.length);
      open.setConnectTimeout(CONNECT_MILLIS_MAX);
      open.setReadTimeout(Math.toIntExact(atMost.toMillis()) + ANSWER_MILLIS_MAX);
      open.connect();
      connected = true;
      try (OutputStream out = open.getOutputStream()) {
        out.write(body);
      }
      try (InputStream answer = SingleRequest.answer(open)) {
        return new RouteResponse(open.getResponseCode(), "application/json", answer.readAllBytes());
      }
    } catch (IOException e) {
      String message = to + " " + SingleRequest.describe(e, connected);
      throw connected
          ? new RequestException(
              ErrorCode.INDETERMINATE, message, "the command may still be applied")
          : new RequestException(ErrorCode.UNAVAILABLE, message, "ask another node");
    }
  }
}
