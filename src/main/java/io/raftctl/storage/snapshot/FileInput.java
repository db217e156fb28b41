package io.raftctl.storage.snapshot;

import io.raftctl.storage.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads a file from its beginning.
final class FileInput extends InputStream {
  /// Reads as [Disk.File#read] does, but may return fewer bytes before the end.
  @FunctionalInterface
  interface Source {
    int read(ByteBuffer target, long position) throws IOException;
  }

  private final Source file;
  private long position;

  FileInput(Source file) {
    this.file = file;
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int from, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    int count = file.read(ByteBuffer.wrap(target, from, length), position);
    position += count;
    return count == 0 ? -1 : count;
  }
}
