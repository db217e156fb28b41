package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.server.etcd.json.JsonMessages;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.util.function.Function;

/// Writes a key as JSON. A long value is written in pieces, so that its text is never in memory.
final class KeyLines {
  private static final int PIECE_CHARS = 2 << 10;
  private static final String NO_VALUE = "\"value\":\"\"";

  private KeyLines() {}

  /// @param json one of the forms of [KeyJson]
  static void write(KeyValue pair, Function<KeyValue, JsonObject> json, Writer target)
      throws IOException {
    Bytes value = pair.value();
    if (value.length() <= PIECE_CHARS) {
      target.write(JsonWriter.string(json.apply(pair)));
      return;
    }
    String around = JsonWriter.string(json.apply(pair.withoutValue()));
    int at = around.lastIndexOf(NO_VALUE);
    target.write(around, 0, at);
    if (decode(value, _ -> {})) {
      target.write("\"value\":\"");
      var _ = decode(value, piece -> target.write(escaped(piece)));
    } else {
      target.write("\"valueBase64\":\"");
      JsonMessages.printBase64(value.buffer(), target);
    }
    target.write(around.substring(at + NO_VALUE.length() - 1));
  }

  private static String escaped(CharBuffer piece) {
    String quoted = JsonWriter.string(piece.toString());
    return quoted.substring(1, quoted.length() - 1);
  }

  private interface Pieces {
    void take(CharBuffer piece) throws IOException;
  }

  /// @return false if the bytes are not UTF-8
  private static boolean decode(Bytes value, Pieces pieces) throws IOException {
    CharsetDecoder decoder = UTF_8.newDecoder();
    ByteBuffer left = ByteBuffer.wrap(value.shared());
    CharBuffer piece = CharBuffer.allocate(PIECE_CHARS);
    CoderResult result;
    do {
      result = decoder.decode(left, piece.clear(), true);
      pieces.take(piece.flip());
    } while (result.isOverflow());
    return !result.isError();
  }
}
