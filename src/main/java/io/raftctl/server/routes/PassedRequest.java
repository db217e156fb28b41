package io.raftctl.server.routes;

import io.raftctl.api.Address;
import io.raftctl.api.Deadline;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Exchange;
import io.raftctl.api.Problem;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.http.RequestClient;
import io.raftctl.server.http.RouteRequest;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.service.Caller;
import io.raftctl.service.RequestException;
import java.time.Duration;

/// Passes a request on to the client port of another node, and returns its answer. A page can send
/// requests only to the server that it came from, so this server asks the other nodes for it.
final class PassedRequest {
  /// The additional time in which the node can report that the request's time has run out.
  private static final Duration ANSWER_MAX = Duration.ofSeconds(2);

  private PassedRequest() {}

  /// Blocks until the answer is there.
  ///
  /// @param atMost the time that the request gives the node
  static RouteResponse send(
      Address to, ClientCredentials own, RouteRequest request, Caller caller, Duration atMost) {
    Deadline deadline = Deadline.after(atMost.plus(ANSWER_MAX));
    byte[] body = request.method().equals("POST") ? request.body() : null;
    Exchange exchange = new Exchange(to, own, request.path(), body, deadline);
    caller.cancellation().attach(exchange.result());
    return switch (exchange.withHeaders(RequestClient.onBehalfOf(caller)).start().await()) {
      case Exchange.Answered answer ->
          new RouteResponse(answer.status(), "application/json", answer.body());
      case Exchange.Failed(Problem lost)
          when body != null && lost.code() == ErrorCode.INDETERMINATE ->
          throw new RequestException(
              lost.code(), lost.message(), "the command may still be applied");
      case Exchange.Failed(Problem unsent) ->
          throw new RequestException(ErrorCode.UNAVAILABLE, unsent.message(), "ask another node");
    };
  }
}
