package io.raftctl.raft;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// A part of a snapshot on its way to another node.
///
/// @param position of the first byte of `data` in the snapshot
/// @param data empty only at the end of the snapshot: then the leader asks whether the receiver has
///   installed it
/// @param checksum CRC32C of `data`
public record SnapshotChunk(Snapshot snapshot, long position, ByteBuffer data, int checksum) {
  /// @throws IllegalArgumentException if the part lies outside of the snapshot
  public SnapshotChunk {
    if (position < 0 || position + data.remaining() > snapshot.bytes()) {
      throw new IllegalArgumentException(
          "bytes %d to %d of a %s".formatted(position, position + data.remaining(), snapshot));
    }
  }

  /// A view of the bytes with a position of its own.
  @Override
  public ByteBuffer data() {
    return data.duplicate();
  }

  public int length() {
    return data.remaining();
  }

  /// Whether the bytes match their checksum.
  public boolean isIntact() {
    CRC32C crc = new CRC32C();
    crc.update(data());
    return (int) crc.getValue() == checksum;
  }

  @Override
  public String toString() {
    return "SnapshotChunk[snapshot=%s, position=%d, length=%d]"
        .formatted(snapshot, position, length());
  }
}
