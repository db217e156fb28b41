package io.raftctl.server.etcd.json;

import io.raftctl.server.http.ResponseBody;
import io.raftctl.server.http.RouteResponse;
import java.io.IOException;
import java.io.Writer;

/// The response to a call with one reply.
///
/// The text of a long reply is never in memory as a whole, because its copies could fill the heap.
/// It is printed into the connection.
final class JsonReply {
  private JsonReply() {}

  static RouteResponse of(Object reply) {
    if (JsonMessages.isShort(reply)) {
      StringBuilder text = new StringBuilder();
      try {
        JsonMessages.print(reply, text);
      } catch (IOException e) {
        throw new AssertionError("printing fails only for messages that contain an Any", e);
      }
      return RouteResponse.json(200, text.toString());
    }
    return RouteResponse.inPieces(
        200,
        "application/json",
        0,
        target -> {
          Writer body = ResponseBody.textWriter(target);
          JsonMessages.print(reply, body);
          body.append('\n').flush();
        });
  }
}
