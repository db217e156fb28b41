package io.raftctl.lab.testraft.network;

import io.raftctl.system.file.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/// Reads the lines of a program's output, with a limit for their length.
final class LineReader {
  private final Reader source;
  private final int charsMax;
  private final char[] buffer = new char[8192];
  private int position;
  private int end;

  LineReader(InputStream output, int charsMax) {
    this.source = new TextReader(output, "standard output");
    this.charsMax = charsMax;
  }

  /// Returns a line that exceeds the limit as soon as it does.
  ///
  /// @return null at the end of the output
  @Nullable String read() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() <= charsMax) {
      if (position == end && !fill()) {
        return null;
      }
      int start = position;
      while (position < end && buffer[position] != '\n') {
        position++;
      }
      line.append(buffer, start, position - start);
      if (position < end) {
        position++;
        break;
      }
    }
    return line.toString();
  }

  private boolean fill() throws IOException {
    position = 0;
    end = Math.max(0, source.read(buffer));
    return end > 0;
  }
}
