package io.raftctl.storage;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A file of zeros that keeps space for the node, even if other programs fill the disk. Its content
/// does not matter, so it is never synced. For one thread at a time.
public final class ReserveFile {
  public static final String NAME = "reserve";

  private static final int PIECE_BYTES = 256 << 10;

  private final Disk disk;

  public ReserveFile(Disk disk) {
    this.disk = disk;
  }

  /// Its size; 0 if it does not exist.
  public long bytes() throws IOException {
    if (!disk.list().contains(NAME)) {
      return 0;
    }
    try (Disk.File file = disk.open(NAME)) {
      return file.size();
    }
  }

  /// Replaces the file by one of this size.
  ///
  /// @throws NoRoomException if the disk is too full; then there is no file
  public void allocate(long bytes) throws IOException {
    remove();
    try (Disk.File file = disk.create(NAME)) {
      if (!file.allocateZeros(bytes)) {
        writeZeros(file, bytes);
      }
    } catch (NoRoomException e) {
      remove();
      throw e;
    }
  }

  private static void writeZeros(Disk.File file, long bytes) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(bytes, PIECE_BYTES));
    for (long at = 0; at < bytes; at += PIECE_BYTES) {
      file.write(zeros.slice(0, (int) Math.min(bytes - at, PIECE_BYTES)), at);
    }
  }

  public void remove() throws IOException {
    if (disk.list().contains(NAME)) {
      disk.remove(NAME);
    }
  }
}
