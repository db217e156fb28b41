package io.raftctl.store;

import io.raftctl.store.keyspace.Bytes;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.NoSuchElementException;

/// A long value as the text of a reply, equal to [Bytes#text].
///
/// Creating it takes no time. The text is decoded in pieces.
record ValueReply(Bytes value) implements Iterable<String> {
  private static final int PIECE_CHARS = 16 << 10;

  @Override
  public Iterator<String> iterator() {
    return new Pieces(value.buffer());
  }

  private static final class Pieces implements Iterator<String> {
    private final CharsetDecoder decoder =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE);

    private final ByteBuffer left;

    Pieces(ByteBuffer value) {
      left = value;
    }

    @Override
    public boolean hasNext() {
      return left.hasRemaining();
    }

    @Override
    public String next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      CharBuffer piece = CharBuffer.allocate(PIECE_CHARS);
      var _ = decoder.decode(left, piece, true); // It stops when the piece is full.
      return piece.flip().toString();
    }
  }
}
