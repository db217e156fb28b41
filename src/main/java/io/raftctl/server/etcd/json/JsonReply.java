package io.raftctl.server.etcd.json;

import com.google.protobuf.Message;
import io.raftctl.server.http.RouteResponse;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/// The response to a call with one reply.
///
/// The text of a long reply is never in memory as a whole, because its copies could fill the heap.
/// It is printed into the connection.
final class JsonReply {
  /// The largest message whose text is made at once, and sent with its length.
  private static final long SHORT_BYTES_MAX = Runtime.getRuntime().maxMemory() / 512;

  private JsonReply() {}

  static RouteResponse of(Message reply) {
    if (reply.getSerializedSize() <= SHORT_BYTES_MAX) {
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
        SHORT_BYTES_MAX,
        target -> {
          Writer body = writer(target);
          JsonMessages.print(reply, body);
          body.append('\n').flush();
        });
  }

  static Writer writer(OutputStream body) {
    return new BufferedWriter(new OutputStreamWriter(body, StandardCharsets.UTF_8));
  }
}
