package io.raftctl.cli.submit;

import io.raftctl.api.CommandSize;
import io.raftctl.system.file.TextReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/// The lines of a stream as unchanged bytes, because commands need not be UTF-8. [TextReader]
/// handles a byte-order mark.
///
/// A line ends at a line feed, a carriage return, both together, or the end of the stream. A line
/// that is too long for every node is cut off, but remains too long, so it is refused. The rest of
/// the stream is not read then.
final class InputLines {
  private static final int LINE_BYTES_MAX = CommandSize.BYTES_MAX + 1;

  private final InputStream in;
  private long number;
  private boolean isCutOff;

  /// The byte that has ended the last line. The line feed after a carriage return is skipped with
  /// the next line, because the writer may wait for a reply before it writes more.
  private int end;

  InputLines(InputStream in) throws IOException {
    this.in = TextReader.bytes(in, "standard input");
  }

  /// The next line without its end, or null at the end of the stream. A line of blanks and tabs is
  /// returned as an empty one.
  byte @Nullable [] next() throws IOException {
    if (isCutOff) {
      return null;
    }
    int read = in.read();
    if (read == '\n' && end == '\r') {
      read = in.read();
    }
    if (read < 0) {
      return null;
    }
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    boolean isBlank = true;
    for (; read >= 0 && read != '\n' && read != '\r'; read = in.read()) {
      isBlank &= read == ' ' || read == '\t';
      line.write(read);
      if (line.size() == LINE_BYTES_MAX) {
        isCutOff = true;
        break;
      }
    }
    end = read;
    number++;
    return isBlank && !isCutOff ? new byte[0] : line.toByteArray();
  }

  /// How many lines have been read.
  long number() {
    return number;
  }
}
