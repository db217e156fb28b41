package io.raftctl.cli.bulk;

import io.raftctl.api.ClusterException;
import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.CharBuffer;

/// The text of an import. It knows the current line, and limits the text of each key, so that an
/// input of any size needs little memory. All line ends become line feeds.
final class ImportText extends Reader {
  /// The largest value fits, also in base64.
  private static final int KEY_CHARS_MAX = 16 << 20;

  private static final int BUFFER_LENGTH = 1 << 16;

  private final Reader in;
  private final String name;
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_LENGTH).limit(0);

  /// The line of the last character that was read.
  private long line = 1;

  private boolean hasLineEnded;
  private int keyChars;

  ImportText(InputStream in, String name) {
    this.in = new TextReader(in, name);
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
    if (!chars.hasRemaining()) {
      int count = in.read(chars.array());
      chars.clear().limit(Math.max(0, count));
    }
    return chars.hasRemaining() ? chars.get(chars.position()) : -1;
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
