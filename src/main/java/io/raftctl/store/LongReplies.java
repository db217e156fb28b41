package io.raftctl.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.statemachine.Pieces;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.util.Iterator;

/// The texts of long replies. Creating one takes no time; its pieces are made when they are read.
final class LongReplies {
  private LongReplies() {}

  /// A value, equal to [Bytes#text].
  static Iterable<String> value(Bytes value) {
    return () -> {
      CharsetDecoder decoder = UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
      ByteBuffer left = value.buffer();
      return new Pieces(left::hasRemaining, () -> decode(decoder, left));
    };
  }

  private static String decode(CharsetDecoder decoder, ByteBuffer left) {
    CharBuffer piece = CharBuffer.allocate(Pieces.CHARS);
    var _ = decoder.decode(left, piece, true); // It stops when the piece is full.
    return piece.flip().toString();
  }

  /// The keys with a prefix: sorted, one per line, each quoted as in a command.
  static Iterable<String> keys(KeySpace space, Bytes prefix) {
    return () -> {
      Iterator<KeyValue> left = space.pairsInTextOrder(prefix).iterator();
      return new Pieces(left::hasNext, () -> lines(left));
    };
  }

  private static String lines(Iterator<KeyValue> left) {
    StringBuilder piece = new StringBuilder();
    while (left.hasNext() && piece.length() < Pieces.CHARS) {
      piece.append(CommandText.quote(left.next().key().text())).append(left.hasNext() ? "\n" : "");
    }
    return piece.toString();
  }
}
