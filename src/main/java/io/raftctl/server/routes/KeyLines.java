package io.raftctl.server.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.grack.nanojson.JsonObject;
import com.grack.nanojson.JsonWriter;
import io.raftctl.server.etcd.json.JsonMessages;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.util.function.Function;

/// Writes a key as JSON. A long value is written in pieces, so that its text is never in memory.
final class KeyLines {
  private static final int PIECE_CHARS = 2 << 10;
  private static final String NO_VALUE = "\"value\":\"\"";

  private KeyLines() {}

  /// @param json one of the forms of [KeyJson]
  static void write(KeyValue pair, Function<KeyValue, JsonObject> json, Writer target)
      throws IOException {
    if (pair.valueLength() <= PIECE_CHARS) {
      target.write(JsonWriter.string(json.apply(pair)));
      return;
    }
    String around = JsonWriter.string(json.apply(pair.withoutValue()));
    int at = around.lastIndexOf(NO_VALUE);
    target.write(around, 0, at);
    if (decode(pair, _ -> {})) {
      target.write("\"value\":\"");
      var _ = decode(pair, piece -> target.write(escaped(piece)));
    } else {
      target.write("\"valueBase64\":\"");
      JsonMessages.printBase64(pair.openValue(), target);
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
  private static boolean decode(KeyValue pair, Pieces pieces) throws IOException {
    CharsetDecoder decoder = UTF_8.newDecoder();
    InputStream value = pair.openValue();
    ByteBuffer left = ByteBuffer.allocate(PIECE_CHARS);
    CharBuffer piece = CharBuffer.allocate(PIECE_CHARS);
    boolean isAtEnd = false;
    while (!isAtEnd) {
      int count = value.readNBytes(left.array(), left.position(), left.remaining());
      isAtEnd = count < left.remaining();
      left.position(left.position() + count).flip();
      if (decoder.decode(left, piece.clear(), isAtEnd).isError()) {
        return false;
      }
      pieces.take(piece.flip());
      left.compact();
    }
    return true;
  }
}
