package io.raftctl.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.statemachine.Pieces;
import io.raftctl.statemachine.UnreadableValueException;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyValue;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.Iterator;

/// The texts of long replies. Creating one takes no time; its pieces are made when they are read.
final class LongReplies {
  private LongReplies() {}

  /// A value, equal to [Bytes#text].
  ///
  /// @throws UnreadableValueException if it is corrupt, so that no reply to the client begins
  static Iterable<String> value(KeyValue pair) {
    var _ = pair.openValue();
    return () -> {
      ValueText text = new ValueText(new InputStreamReader(pair.openValue(), UTF_8));
      return new Pieces(text::hasMore, text::next);
    };
  }

  private static final class ValueText {
    private final Reader reader;
    private final CharBuffer piece = CharBuffer.allocate(Pieces.CHARS);
    private boolean isAtEnd;

    ValueText(Reader reader) {
      this.reader = reader;
    }

    boolean hasMore() {
      return !isAtEnd;
    }

    String next() {
      try {
        while (piece.hasRemaining() && !isAtEnd) {
          isAtEnd = reader.read(piece) < 0;
        }
      } catch (IOException e) {
        throw new UnreadableValueException(String.valueOf(e.getMessage()));
      }
      piece.flip();
      boolean splitsCharacter = !isAtEnd && Character.isHighSurrogate(piece.get(piece.limit() - 1));
      char[] whole = new char[piece.remaining() - (splitsCharacter ? 1 : 0)];
      piece.get(whole).compact();
      return new String(whole);
    }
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
