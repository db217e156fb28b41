package io.raftctl.cli.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.terminal.TextInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;

/// The text of an import. It knows the current line, and limits the text of each key, so that an
/// input of any size needs little memory. All line ends become line feeds.
final class ImportText extends Reader {
  /// The largest value fits, also in base64.
  private static final int KEY_CHARS_MAX = 16 << 20;

  private static final int BUFFER_LENGTH = 1 << 16;

  private final InputStream in;
  private final String name;
  private final CharsetDecoder decoder = UTF_8.newDecoder();
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_LENGTH);
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_LENGTH).limit(0);

  private boolean isAtEnd;

  /// The line of the last character that was read.
  private long line = 1;

  private boolean hasLineEnded;
  private int keyChars;

  ImportText(InputStream in, String name) {
    this.in = new TextInput(in);
    this.name = name;
  }

  long line() {
    return line;
  }

  void beginKey() {
    keyChars = 0;
  }

  ClusterException mistake(long at, String what) {
    return ClusterException.usage(
        "%s, line %d: %s".formatted(name, at, what), "nothing was written");
  }

  /// The next character, which stays unread; -1 at the end.
  int peek() throws IOException {
    while (!chars.hasRemaining() && !isAtEnd) {
      decode();
    }
    return chars.hasRemaining() ? chars.get(chars.position()) : -1;
  }

  /// Wrong bytes are reported only after the text before them was read, so that their line is
  /// known.
  private void decode() throws IOException {
    int count;
    try {
      count = in.read(bytes.array(), bytes.position(), bytes.remaining());
    } catch (CharacterCodingException e) {
      throw mistake(line, "the text is not valid UTF-16");
    }
    bytes.position(bytes.position() + Math.max(0, count)).flip();
    boolean isWrong = decoder.reset().decode(bytes, chars.clear(), count < 0).isError();
    bytes.compact();
    chars.flip();
    if (isWrong && !chars.hasRemaining()) {
      throw mistake(hasLineEnded ? line + 1 : line, "the text is not UTF-8; " + TextInput.ADVICE);
    }
    isAtEnd = count < 0 && !isWrong;
  }

  /// Returns the next other character, as [#peek] does.
  int skipWhitespace() throws IOException {
    while (Character.isWhitespace(peek())) {
      var _ = read();
    }
    return peek();
  }

  @Override
  public int read() throws IOException {
    if (peek() < 0) {
      return -1;
    }
    char next = chars.get();
    line += hasLineEnded ? 1 : 0;
    hasLineEnded = next == '\n' || next == '\r';
    if (next == '\r' && peek() == '\n') {
      chars.get();
    }
    if (next == 0) {
      throw mistake(line, "the input is not text, or is UTF-16 without a byte-order mark");
    }
    if (++keyChars > KEY_CHARS_MAX) {
      throw mistake(line, "the text of one key is longer than 16 MiB");
    }
    return hasLineEnded ? '\n' : next;
  }

  /// Stops at the end of a line or of a JSON value, so that a parser does not read ahead.
  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    int count = 0;
    int last = 0;
    while (count < length && last != '\n' && last != '}' && last != ']' && (last = read()) >= 0) {
      target[offset + count++] = (char) last;
    }
    return count == 0 && last < 0 ? -1 : count;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
