package io.raftctl.server.routes;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.server.http.RouteResponse;
import io.raftctl.statemachine.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.Semaphore;

/// The JSON object that contains a reply of the state machine.
///
/// A short reply is written at once, on the node's thread. A long one is written in pieces, on a
/// thread of its own, as fast as the client reads.
final class ReplyBody {
  /// The longest text that is written at once.
  private static final int SHORT_CHARS_MAX = 16 << 10;

  /// Long replies use at most half of the processors, but at least one. The others remain for the
  /// node's loop.
  private static final Semaphore MAKERS =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  private static final String REPLY = "\"reply\":\"\"";

  private ReplyBody() {}

  /// @param before the fields before those of the reply; they are short, like those `after` it
  static RouteResponse response(JsonObject before, Reply reply, Map<String, Object> after) {
    boolean isShort = !reply.isMadeLater() && !reply.isLongerThan(SHORT_CHARS_MAX);
    JsonObject json = new JsonObject(before);
    json.put("ok", reply.ok());
    json.put("reply", isShort ? reply.text() : "");
    json.putAll(after);
    String around = JsonWriter.string(json);
    if (isShort) {
      return RouteResponse.json(200, around);
    }
    int at = around.lastIndexOf(REPLY) + REPLY.length() - 1;
    return RouteResponse.inPieces(
        "application/json",
        2L * SHORT_CHARS_MAX,
        target -> {
          write(around.substring(0, at), target);
          for (Iterator<String> pieces = reply.pieces().iterator(); pieces.hasNext(); ) {
            target.write(make(pieces));
          }
          write(around.substring(at) + "\n", target);
        });
  }

  private static byte[] make(Iterator<String> pieces) {
    MAKERS.acquireUninterruptibly();
    try {
      String quoted = JsonWriter.string(pieces.next());
      return quoted.substring(1, quoted.length() - 1).getBytes(StandardCharsets.UTF_8);
    } finally {
      MAKERS.release();
    }
  }

  private static void write(String text, OutputStream target) throws IOException {
    target.write(text.getBytes(StandardCharsets.UTF_8));
  }
}
