package io.raftctl.cli.terminal;

import io.raftctl.api.ClusterException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Refuses a line that is longer than any command, without reading it to its end.
final class LimitedLines extends FilterInputStream {
  /// The largest command fits, also in UTF-16.
  private static final int LINE_BYTES_MAX = 32 << 20;

  private long lineBytes;

  LimitedLines(InputStream in) {
    super(in);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = in.read(bytes, offset, length);
    for (int i = offset; i < offset + count; i++) {
      lineBytes = bytes[i] == '\n' || bytes[i] == '\r' ? 0 : lineBytes + 1;
    }
    if (lineBytes > LINE_BYTES_MAX) {
      throw ClusterException.usage(
          "a line of the input is longer than 32 MiB", "check that the input is the intended one");
    }
    return count;
  }
}
