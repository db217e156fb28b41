package io.raftctl.system.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.apache.commons.io.input.CloseShieldInputStream;
import org.apache.commons.io.input.ReaderInputStream;
import org.jspecify.annotations.Nullable;

/// Reads the text of users: UTF-8, or UTF-16 with a byte-order mark. The mark is not part of the
/// text.
///
/// A read fails with a [MalformedTextException] at the first invalid byte, after all text before it
/// has been returned. Nothing is read before the first call that reads, and a line is available as
/// soon as it has arrived.
public final class TextReader extends Reader {
  private static final int READ_BYTES_MAX = 1 << 16;

  /// An incomplete character waits in the buffer for the next read.
  private static final int CHARACTER_BYTES_MAX = 4;

  /// The bytes after the mark, and the decoder that the mark selects.
  private record Source(InputStream bytes, CharsetDecoder decoder) {
    /// The library waits for the length of the longest mark. It only gets bytes of the first line,
    /// because the writer of a shorter line may be waiting for a reply.
    static Source of(InputStream in) throws IOException {
      ByteArrayOutputStream start = new ByteArrayOutputStream();
      int last = 0;
      while (start.size() < ByteOrderMark.UTF_8.length()
          && last != '\n'
          && last != '\r'
          && (last = in.read()) >= 0) {
        start.write(last);
      }
      BOMInputStream marked =
          BOMInputStream.builder()
              .setByteArray(start.toByteArray())
              .setByteOrderMarks(
                  ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
              .get();
      Charset charset = marked.hasBOM() ? Charset.forName(marked.getBOMCharsetName()) : UTF_8;
      // After its end, another read of a terminal would need a second Ctrl-D.
      InputStream rest = last < 0 ? InputStream.nullInputStream() : CloseShieldInputStream.wrap(in);
      return new Source(new SequenceInputStream(marked, rest), charset.newDecoder());
    }
  }

  private final InputStream in;
  private final String name;
  private final int readBytesMax;
  private final byte[] buffer;

  /// The part of the buffer that is not decoded yet.
  private final ByteBuffer bytes;

  private final CharBuffer chars;
  private @Nullable Source source;

  /// The line of the next byte that is decoded.
  private long line = 1;

  private char previous;

  /// @param name of the input, for messages
  public TextReader(InputStream in, String name) {
    this(in, name, READ_BYTES_MAX);
  }

  /// @param readBytesMax the most bytes that one read takes from the stream
  public TextReader(InputStream in, String name, int readBytesMax) {
    this.in = in;
    this.name = name;
    this.readBytesMax = readBytesMax;
    this.buffer = new byte[readBytesMax + CHARACTER_BYTES_MAX];
    this.bytes = ByteBuffer.wrap(buffer).limit(0);
    this.chars = CharBuffer.allocate(buffer.length).limit(0);
  }

  /// The whole text of a file.
  public static String text(Path file, String name) throws IOException {
    try (TextReader reader = new TextReader(Files.newInputStream(file), name)) {
      return reader.readAtLeast(Integer.MAX_VALUE);
    }
  }

  /// The text in these bytes.
  public static String text(byte[] bytes, String name) throws IOException {
    int readBytesMax = Math.clamp(bytes.length, 1, READ_BYTES_MAX);
    return new TextReader(new ByteArrayInputStream(bytes), name, readBytesMax)
        .readAtLeast(Integer.MAX_VALUE);
  }

  /// For input that may mix text with other bytes. UTF-16 is converted to UTF-8, and all other
  /// bytes after the mark stay as they are. Waits for the first bytes.
  public static InputStream bytes(InputStream in, String name) throws IOException {
    Source source = Source.of(in);
    if (source.decoder.charset().equals(UTF_8)) {
      return new BufferedInputStream(source.bytes, READ_BYTES_MAX);
    }
    TextReader reader = new TextReader(in, name);
    reader.source = source;
    return ReaderInputStream.builder().setReader(reader).setCharset(UTF_8).get();
  }

  /// Reads until the text has this many characters or more, or has ended.
  public String readAtLeast(int length) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.length() < length && fill()) {
      text.append(chars.array(), chars.position(), chars.remaining());
      chars.limit(0);
    }
    return text.toString();
  }

  @Override
  public int read(char[] target, int offset, int length) throws IOException {
    if (length > 0 && !fill()) {
      return -1;
    }
    int count = Math.min(length, chars.remaining());
    chars.get(target, offset, count);
    return count;
  }

  /// Decodes until a character is available. An `InputStreamReader` would drop the text before an
  /// invalid byte, so that its line would be unknown.
  ///
  /// @return false at the end of the text
  private boolean fill() throws IOException {
    if (source == null) {
      source = Source.of(in);
    }
    boolean hasEnded = false;
    while (!chars.hasRemaining()) {
      boolean isInvalid = source.decoder.reset().decode(bytes, chars.clear(), hasEnded).isError();
      if (chars.flip().hasRemaining()) {
        countLines();
      } else if (isInvalid) {
        throw new MalformedTextException(name, source.decoder.charset(), line);
      } else if (hasEnded) {
        return false;
      } else {
        int count = source.bytes.read(buffer, bytes.compact().position(), readBytesMax);
        hasEnded = count < 0;
        bytes.position(bytes.position() + Math.max(0, count)).flip();
      }
    }
    return true;
  }

  private void countLines() {
    for (int i = 0; i < chars.limit(); i++) {
      char next = chars.get(i);
      line += next == '\r' || (next == '\n' && previous != '\r') ? 1 : 0;
      previous = next;
    }
  }

  @Override
  public boolean ready() throws IOException {
    return chars.hasRemaining() || bytes.hasRemaining() || in.available() > 0;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
