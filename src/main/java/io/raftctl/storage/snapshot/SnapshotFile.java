package io.raftctl.storage.snapshot;

import io.raftctl.storage.BlockWriter;
import io.raftctl.storage.Disk;
import io.raftctl.storage.values.ValueReader;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// Reads a file that is named like a snapshot, and may be a checkpoint. It changes nothing, so a
/// node may be using the directory.
public final class SnapshotFile {
  private static final int BUFFER_BYTES = 64 << 10;

  private SnapshotFile() {}

  /// The bytes of the snapshot. For a checkpoint, the values come from the files beside it.
  ///
  /// @throws SnapshotDamagedException if it is a checkpoint, and is not intact
  public static InputStream open(Disk disk, String name) throws IOException {
    return isCheckpoint(disk, name)
        ? new ExpandedCheckpoint(disk, name, scan(disk, name), new ValueReader(disk)).stream()
        : openAsItIs(disk, name);
  }

  /// Whether a file begins like a checkpoint. It may still be damaged.
  public static boolean isCheckpoint(Disk disk, String name) throws IOException {
    ByteBuffer start = ByteBuffer.allocate(SnapshotFormat.LENGTH_AT);
    try (Disk.File file = disk.open(name)) {
      return BlockWriter.isReadable(file, start, 0)
          && start.getLong(0) == SnapshotFormat.MAGIC
          && CheckpointFormat.isVersion(start.getInt(SnapshotFormat.VERSION_AT));
    }
  }

  static Checkpoint scan(Disk disk, String name) throws IOException {
    try (InputStream input = openAsItIs(disk, name)) {
      return Checkpoint.scan(new SnapshotReader(input, disk + "/" + name, true));
    }
  }

  static InputStream openAsItIs(Disk disk, String name) throws IOException {
    Disk.File file = disk.open(name);
    return new BufferedInputStream(new FileInput(file::read), BUFFER_BYTES) {
      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
