package io.raftctl.storage.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The layout of a checkpoint on the disk, and of the snapshot that it stands for. It is immutable.
///
/// @param header the header of that snapshot, encoded
/// @param chunks all chunks that stand for one of the snapshot, but not the trailer
/// @param valueFiles the files to which it refers
/// @param fileBytes the size of the checkpoint
/// @param snapshotBytes the size of the snapshot
/// @param isComplete false if the snapshot cannot be produced
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record Checkpoint(
    byte[] header,
    List<Chunk> chunks,
    SortedSet<Integer> valueFiles,
    long fileBytes,
    long snapshotBytes,
    boolean isComplete) {
  /// @param length the length of its data in the checkpoint
  record Chunk(int section, long filePosition, int length, long snapshotPosition) {}

  /// Reads a checkpoint to its end, without its values.
  ///
  /// @throws SnapshotDamagedException if it is not intact
  static Checkpoint scan(SnapshotReader reader) throws IOException {
    byte[] header = SnapshotFormat.encode(reader.header(), SnapshotFormat.VERSION);
    Scan scan = new Scan(reader.name(), header.length);
    long fileBytes = reader.chunks(scan::take).bytes();
    return new Checkpoint(
        header,
        scan.chunks,
        scan.valueFiles,
        fileBytes,
        scan.position + SnapshotFormat.TRAILER,
        scan.isComplete);
  }

  /// The position of the trailer in the snapshot.
  long trailerPosition() {
    return snapshotBytes - SnapshotFormat.TRAILER;
  }

  /// The chunk with a byte of the snapshot that lies between the header and the trailer.
  Chunk chunkAt(long snapshotPosition) {
    Chunk wanted = new Chunk(0, 0, 0, snapshotPosition);
    int found =
        Collections.binarySearch(chunks, wanted, Comparator.comparingLong(Chunk::snapshotPosition));
    return chunks.get(found >= 0 ? found : -found - 2);
  }

  private static final class Scan implements CheckpointFormat.Records {
    private final String name;
    private final List<Chunk> chunks = new ArrayList<>();
    private final SortedSet<Integer> valueFiles = new TreeSet<>();

    /// The position in the snapshot.
    private long position;

    private boolean isComplete = true;
    private boolean isOnlyForNode;

    Scan(String name, long position) {
      this.name = name;
      this.position = position;
    }

    void take(int section, long filePosition, ByteBuffer data) throws IOException {
      Chunk chunk = new Chunk(section, filePosition, data.remaining(), position);
      isOnlyForNode = false;
      position += SnapshotFormat.CHUNK_HEAD;
      long start = position;
      try {
        if (section == SnapshotFormat.STATE) {
          CheckpointFormat.read(data, this);
        } else {
          literal(data);
        }
        CheckpointFormat.require(
            isOnlyForNode || position - start <= SnapshotFormat.CHUNK_BYTES_MAX);
      } catch (IOException e) {
        throw new SnapshotDamagedException(name, filePosition, String.valueOf(e.getMessage()));
      }
      if (isOnlyForNode) {
        position = chunk.snapshotPosition;
      } else {
        chunks.add(chunk);
      }
    }

    @Override
    public void mark(int kind) {
      isOnlyForNode |= kind == CheckpointFormat.ONLY_NODE;
      isComplete &= kind != CheckpointFormat.INCOMPLETE;
    }

    @Override
    public void literal(ByteBuffer bytes) {
      position += bytes.remaining();
    }

    @Override
    public void reference(CheckpointFormat.Reference reference) {
      position += reference.count();
      valueFiles.add(reference.place().file());
    }
  }
}
