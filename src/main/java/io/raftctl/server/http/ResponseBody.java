package io.raftctl.server.http;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/// The target of a [RouteResponse.Stream]. Each write is one chunk of HTTP, unless a longer chunk
/// has begun.
public abstract class ResponseBody extends OutputStream {
  /// Makes the next writes one chunk, so that a long chunk is never in memory as a whole.
  ///
  /// @param length the sum of these writes, at least 1
  public static void beginChunk(OutputStream target, long length) {
    if (target instanceof ResponseBody body) {
      body.beginChunk(length);
    }
  }

  /// Collects the text of a long response into pieces. It must be flushed at the end.
  public static Writer textWriter(OutputStream target) {
    return new OutputStreamWriter(
        new BufferedOutputStream(target, 32 << 10), StandardCharsets.UTF_8);
  }

  abstract void beginChunk(long length);

  @Override
  public abstract void write(byte[] bytes, int from, int length) throws IOException;

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }
}
