package io.raftctl.server.etcd.json;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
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
/// It is printed twice: first to check its length, then into the connection.
final class JsonReply implements Appendable {
  /// The longest reply. Clients read all of it into their memory.
  private static final int CHARS_MAX = 16 << 20;

  /// The longest text that is kept.
  private static final long KEPT_CHARS_MAX = Runtime.getRuntime().maxMemory() / 256;

  private final StringBuilder kept = new StringBuilder();
  private long chars;

  private JsonReply() {}

  /// @throws StatusRuntimeException if the text is too long
  static RouteResponse of(Message reply) {
    JsonReply text = new JsonReply();
    try {
      JsonMessages.print(reply, text);
    } catch (IOException e) {
      throw new AssertionError("printing fails only for messages that contain an Any", e);
    }
    if (text.chars <= KEPT_CHARS_MAX) {
      return RouteResponse.json(200, text.kept.toString());
    }
    return RouteResponse.streamed(
        200,
        "application/json",
        target -> {
          Writer body = writer(target);
          JsonMessages.print(reply, body);
          body.append('\n').flush();
        });
  }

  static Writer writer(OutputStream body) {
    return new BufferedWriter(new OutputStreamWriter(body, StandardCharsets.UTF_8));
  }

  /// Counts more characters, and returns whether they are kept.
  private boolean count(int more) {
    chars += more;
    if (chars > CHARS_MAX) {
      throw Status.RESOURCE_EXHAUSTED
          .withDescription(
              "the reply has more than %d characters in JSON; read fewer keys at once"
                  .formatted(CHARS_MAX))
          .asRuntimeException();
    }
    return chars <= KEPT_CHARS_MAX;
  }

  @Override
  public Appendable append(CharSequence more) {
    return append(more, 0, more.length());
  }

  @Override
  public Appendable append(CharSequence more, int from, int to) {
    if (count(to - from)) {
      kept.append(more, from, to);
    }
    return this;
  }

  @Override
  public Appendable append(char more) {
    if (count(1)) {
      kept.append(more);
    }
    return this;
  }
}
