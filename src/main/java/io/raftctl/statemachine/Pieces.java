package io.raftctl.statemachine;

import java.nio.CharBuffer;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The text of a reply in pieces. All work is done in [#next], so that callers can limit it.
public record Pieces(BooleanSupplier hasMore, Supplier<String> piece) implements Iterator<String> {
  /// The usual length of a piece.
  public static final int CHARS = 16 << 10;

  /// Splits a text. No piece ends within a character.
  static Pieces of(String text) {
    CharBuffer left = CharBuffer.wrap(text);
    return new Pieces(
        left::hasRemaining,
        () -> {
          int start = left.position();
          int end = Math.min(text.length(), start + CHARS);
          end += end < text.length() && Character.isHighSurrogate(text.charAt(end - 1)) ? 1 : 0;
          left.position(end);
          return text.substring(start, end);
        });
  }

  @Override
  public boolean hasNext() {
    return hasMore.getAsBoolean();
  }

  @Override
  public String next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return piece.get();
  }
}
