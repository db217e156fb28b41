package io.raftctl.storage.snapshot;

import io.raftctl.storage.values.ValuePlace;
import java.io.IOException;
import java.nio.ByteBuffer;

/// The format of a checkpoint: a snapshot that refers to value files instead of containing the
/// large values. It exists only in a data directory. Peers and backups get the snapshot that it
/// stands for ([ExpandedCheckpoint]).
///
/// It is the format of [SnapshotFormat] with the version 2. Only the chunks of the section with the
/// state differ. Each of them stands for one chunk of the snapshot, and consists of records:
///
/// ```
/// literal     length (4), above 0    that many bytes of the snapshot
/// reference   0 (4)  file (4)  offset (4)  length (4)  CRC32C (4)  from (4)  count (4)
/// ```
///
/// A reference stands for `count` bytes of a value, beginning with its byte `from`. A value that
/// lies in several chunks of the snapshot has a reference in each of them. So any part of the
/// snapshot can be produced without the parts before it.
///
/// Version 3 adds shorter references ([ReferenceCodec]), and records that consist of a number (4):
///
/// | record | meaning |
/// |---|---|
/// | -1 | begins a chunk that only the node reads, and that stands for no chunk of the snapshot |
/// | -2, -3 | the node skips the records between these two, which only the snapshot needs |
/// | -4 | a part of the snapshot is missing, because a block of the history was corrupt |
public final class CheckpointFormat {
  /// The version of releases 0.5.0 and 0.6.0, which is only read.
  private static final int WITHOUT_BLOCKS = 2;

  public static final int VERSION = 3;

  static final int ONLY_NODE = -1;
  static final int SKIP = -2;
  static final int RESUME = -3;
  static final int INCOMPLETE = -4;

  /// A chunk is longer than the one that it stands for only if the values are very short.
  static final int CHUNK_BYTES_MAX = 4 * SnapshotFormat.CHUNK_BYTES_MAX;

  private CheckpointFormat() {}

  static boolean isVersion(int version) {
    return version == WITHOUT_BLOCKS || version == VERSION;
  }

  /// A part of a value.
  record Reference(ValuePlace place, int from, int count) {
    boolean isWhole() {
      return count == place.length();
    }

    boolean isPossible() {
      return place.file() > 0
          && place.offset() >= 0
          && from >= 0
          && count > 0
          && (long) from + count <= place.length();
    }
  }

  /// Receives the records of a chunk.
  interface Records {
    void literal(ByteBuffer bytes) throws IOException;

    void reference(Reference reference) throws IOException;

    /// A record that consists of a negative number.
    default void mark(int kind) {}
  }

  static void read(ByteBuffer chunk, Records records) throws IOException {
    ReferenceCodec references = new ReferenceCodec();
    while (chunk.hasRemaining()) {
      require(chunk.remaining() >= Integer.BYTES);
      int length = chunk.getInt();
      if (ReferenceCodec.isReference(length)) {
        records.reference(references.read(length, chunk));
      } else if (length < 0) {
        require(length >= INCOMPLETE);
        records.mark(length);
      } else {
        require(length <= chunk.remaining());
        records.literal(chunk.slice(chunk.position(), length));
        chunk.position(chunk.position() + length);
      }
    }
  }

  static void require(boolean isSound) throws IOException {
    if (!isSound) {
      throw impossible();
    }
  }

  static IOException impossible() {
    return new IOException("a record of the checkpoint has impossible values");
  }
}
