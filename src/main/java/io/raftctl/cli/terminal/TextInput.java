package io.raftctl.cli.terminal;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A text file or standard input as UTF-8, even if it was saved as UTF-16 or with a byte-order
/// mark.
///
/// A byte-order mark belongs to the encoding and not to the text. A UTF-8 mark is removed, and text
/// with a UTF-16 mark is converted. Bytes without a mark stay as they are. Nothing is read before
/// the first call that reads. No call waits for more input than it needs, so a typed line is
/// available at once.
public final class TextInput extends InputStream {
  /// The advice for text that is not UTF-8, if a read ends with a `CharacterCodingException`.
  public static final String ADVICE = "convert it, as with: iconv -f WINDOWS-1252 -t UTF-8";

  /// The advice for bytes that were meant for the store as they are.
  public static final String STORE_ADVICE = "store other bytes with 'raftctl put K --file FILE'";

  /// The limit of scripts, scenarios, lessons and transactions. A transaction with the largest
  /// value in Base64 fits.
  private static final int TEXT_BYTES_MAX = 16 << 20;

  private final InputStream in;
  private @Nullable InputStream text;

  public TextInput(InputStream in) {
    this.in = in;
  }

  /// The lines without their ends.
  ///
  /// Reading ends with a `CharacterCodingException` if the text is not UTF-8, and with a
  /// [ClusterException] at a line of more than 32 MiB.
  public static BufferedReader lines(InputStream in) {
    // Only a decoder reports bytes that are not UTF-8. A charset would replace them silently.
    return new BufferedReader(
        new InputStreamReader(new TextInput(new LimitedLines(in)), UTF_8.newDecoder()));
  }

  /// The whole text of a script or the like.
  ///
  /// @param name of the input, for messages
  /// @throws CharacterCodingException if it is not UTF-8
  /// @throws ClusterException if it has more than 16 MiB
  public static String read(InputStream in, String name) throws IOException {
    byte[] bytes = in.readNBytes(TEXT_BYTES_MAX + 1);
    if (bytes.length > TEXT_BYTES_MAX) {
      throw ClusterException.usage(
          name + " is larger than 16 MiB", "check that it is the intended input");
    }
    return decode(new ByteArrayInputStream(bytes));
  }

  /// The whole text of a file of any size. The caller has checked the size.
  ///
  /// @throws CharacterCodingException if it is not UTF-8
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return decode(in);
    }
  }

  private static String decode(InputStream in) throws IOException {
    byte[] bytes = new TextInput(in).readAllBytes();
    return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
  }

  /// The text of a file that the user has named; empty if there is no such file.
  public static Optional<String> find(String name, Console console) {
    try (InputStream in = Files.newInputStream(console.directory().resolve(name))) {
      return Optional.of(read(in, name));
    } catch (CharacterCodingException e) {
      throw ClusterException.usage(name + " is not valid UTF-8", ADVICE);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw FileErrors.failed("cannot read " + name, e, "name a readable file");
    }
  }

  /// The text of the file that an option names.
  public static String ofOption(String option, String name, Console console) {
    String hint = "check the name after " + option;
    return find(name, console)
        .orElseThrow(() -> ClusterException.local("there is no file " + name, hint));
  }

  @Override
  public int read() throws IOException {
    return text().read();
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    return text().read(bytes, offset, length);
  }

  @Override
  public int available() throws IOException {
    return text == null ? in.available() : text.available();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  private InputStream text() throws IOException {
    if (text == null) {
      text = afterMark();
    }
    return text;
  }

  private InputStream afterMark() throws IOException {
    InputStream bytes = new BufferedInputStream(in);
    bytes.mark(3);
    int first = bytes.read();
    if (first < 0) {
      // Another read of a terminal would need a second Ctrl-D.
      return InputStream.nullInputStream();
    }
    if (first == 0xfe && bytes.read() == 0xff) {
      return new Converted(bytes, UTF_16BE);
    }
    if (first == 0xff && bytes.read() == 0xfe) {
      return new Converted(bytes, UTF_16LE);
    }
    boolean hasMark = first == 0xef && bytes.read() == 0xbb && bytes.read() == 0xbf;
    if (!hasMark) {
      bytes.reset();
    }
    return bytes;
  }

  /// Converts text line by line, so that no character is split. Each line then ends with a line
  /// feed, even the last one.
  private static final class Converted extends InputStream {
    private final BufferedReader lines;
    private InputStream line = InputStream.nullInputStream();

    Converted(InputStream in, Charset charset) {
      lines = new BufferedReader(new InputStreamReader(in, charset.newDecoder()));
    }

    @Override
    public int read() throws IOException {
      return isAtEnd() ? -1 : line.read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      return isAtEnd() ? -1 : line.read(bytes, offset, length);
    }

    @Override
    public int available() throws IOException {
      return line.available() + (lines.ready() ? 1 : 0);
    }

    /// Whether the text has ended. Reads the next line if the last one has been returned.
    private boolean isAtEnd() throws IOException {
      if (line.available() > 0) {
        return false;
      }
      String text = lines.readLine();
      line = new ByteArrayInputStream((text == null ? "" : text + "\n").getBytes(UTF_8));
      return text == null;
    }
  }
}
