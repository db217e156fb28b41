package io.raftctl.raft;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A part of a snapshot on its way to another node.
///
/// @param position of the first byte of `data` in the snapshot
/// @param data empty only at the end of the snapshot: then the leader asks whether the receiver has
///   installed it
/// @param checksum CRC32C of `data`
public record SnapshotChunk(Snapshot snapshot, long position, byte[] data, int checksum) {
  /// @throws IllegalArgumentException if the part lies outside of the snapshot
  public SnapshotChunk {
    if (position < 0 || position + data.length > snapshot.bytes()) {
      throw new IllegalArgumentException(
          "bytes %d to %d of a %s".formatted(position, position + data.length, snapshot));
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof SnapshotChunk same
        && snapshot.equals(same.snapshot)
        && position == same.position
        && checksum == same.checksum
        && Arrays.equals(data, same.data);
  }

  @Override
  public int hashCode() {
    return Objects.hash(snapshot, position, checksum);
  }

  @Override
  public String toString() {
    return "SnapshotChunk[snapshot=%s, position=%d, length=%d]"
        .formatted(snapshot, position, data.length);
  }
}
