package io.raftctl.storage.snapshot;

import io.raftctl.raft.EntryId;
import io.raftctl.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The format of a snapshot, version 1: a stream that is written and read from beginning to end, on
/// disk and on a connection. Numbers are big-endian.
///
/// ```
/// header     0 long  magic "raftctlS"
///            8 int   format version
///           12 int   length of the header with its checksum
///           16 long  index and 24 long term of the last entry whose effect it holds
///           32 int   length of the cluster's id        36 ... the id, UTF-8
///              int   length of the configuration           ... the data of the latest
///                    configuration entry; empty where there is none
///              int   CRC32C of all of the header before
///
/// chunk      0 int   CRC32C of the rest of the chunk
///            4 int   length of the data, up to 256 KiB
///            8 int   section that the data belong to
///           12 long  where in the stream the chunk begins
///           20 ...   data
///
/// trailer   a chunk of section 0. Its data: int CRC32C of all before it, long number of chunks
/// ```
///
/// The positions of the header's length and checksum are the same in every later version, so that a
/// damaged version number is not taken for a new one.
///
/// Each section holds one kind of data: 1 the state machine's state, 2 the client sessions, 3 the
/// access tokens, if there have been any. A section is a sequence of chunks, and sections come in
/// the order of their numbers. A reader refuses a file with an unknown section or version, because
/// it must not ignore a part of the state.
///
/// **Equal states of a cluster give equal bytes**: the format contains neither the node that wrote
/// it nor the time. So nodes identify a snapshot by its last entry, length and checksum, and
/// another leader can continue a transfer.
///
/// A stream that ends before its trailer is incomplete; one that continues after it is damaged. The
/// position in each chunk reveals chunks in the wrong place, and the checksum over the whole stream
/// reveals errors that a chunk's own checksum misses.
public final class SnapshotFormat {
  static final long MAGIC = 0x7261667463746c53L; // "raftctlS"
  static final int VERSION = 1;

  static final int VERSION_AT = 8;
  static final int LENGTH_AT = 12;

  /// Bytes of the header up to its length.
  static final int HEADER_BEGINNING = 16;

  /// Far above what a configuration of some dozen nodes needs.
  static final int HEADER_BYTES_MAX = 1 << 20;

  static final int CHUNK_HEAD = 20;
  static final int CHUNK_BYTES_MAX = 256 << 10;
  static final int TRAILER_DATA = 12;

  /// The length of the trailer.
  static final int TRAILER = CHUNK_HEAD + TRAILER_DATA;

  /// The section of the trailer.
  static final int END = 0;

  /// The state machine's state.
  public static final int STATE = 1;

  /// The table of client sessions.
  public static final int SESSIONS = 2;

  /// The access tokens.
  public static final int TOKENS = 3;

  private SnapshotFormat() {}

  /// Fills in the head of a chunk whose data end at the position of the buffer.
  ///
  /// @param position where in the stream the chunk begins
  static void sealChunk(ByteBuffer chunk, int section, long position) {
    chunk.putInt(4, chunk.position() - CHUNK_HEAD).putInt(8, section).putLong(12, position);
    chunk.putInt(0, checksumOfChunk(chunk));
  }

  /// The head of a chunk whose data are known only by their checksum.
  static ByteBuffer headOfChunk(int section, long position, JoinedChecksum data) {
    ByteBuffer head = ByteBuffer.allocate(CHUNK_HEAD);
    head.putInt(4, (int) data.length()).putInt(8, section).putLong(12, position);
    return head.putInt(0, checksumOfChunk(head, data));
  }

  static int checksumOfChunk(ByteBuffer head, JoinedChecksum data) {
    JoinedChecksum rest = new JoinedChecksum();
    rest.add(head.slice(4, CHUNK_HEAD - 4));
    rest.add(data);
    return rest.value();
  }

  /// Checks a chunk whose data end at the position of the buffer.
  static boolean isChunkIntact(ByteBuffer chunk, long position) {
    return chunk.getInt(0) == checksumOfChunk(chunk) && chunk.getLong(12) == position;
  }

  private static int checksumOfChunk(ByteBuffer chunk) {
    CRC32C crc = new CRC32C();
    crc.update(chunk.slice(4, chunk.position() - 4));
    return (int) crc.getValue();
  }

  /// @param version [#VERSION], or that of a checkpoint
  static byte[] encode(SnapshotHeader header, int version) {
    byte[] cluster = header.cluster().getBytes(StandardCharsets.UTF_8);
    byte[] configuration = header.configuration();
    int length = HEADER_BEGINNING + 16 + 8 + cluster.length + configuration.length + 4;
    ByteBuffer buffer =
        ByteBuffer.allocate(length)
            .putLong(MAGIC)
            .putInt(version)
            .putInt(length)
            .putLong(header.last().index())
            .putLong(header.last().term())
            .putInt(cluster.length)
            .put(cluster)
            .putInt(configuration.length)
            .put(configuration);
    CRC32C crc = new CRC32C();
    crc.update(buffer.array(), 0, length - 4);
    return buffer.putInt((int) crc.getValue()).array();
  }

  /// Decodes a whole header, whose beginning has been checked.
  ///
  /// @throws SnapshotDamagedException if it is not intact
  /// @throws StorageException if it is intact and has an unknown version
  static SnapshotHeader decode(byte[] bytes, String name) throws SnapshotDamagedException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes).position(HEADER_BEGINNING);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - 4);
    if (buffer.getInt(bytes.length - 4) != (int) crc.getValue()) {
      throw new SnapshotDamagedException(name, 0, "the checksum of the header does not match");
    }
    int version = buffer.getInt(VERSION_AT);
    if (version != VERSION && !CheckpointFormat.isVersion(version)) {
      throw new StorageException(
          "%s has the format version %d, and this raftctl knows version %d"
              .formatted(name, version, CheckpointFormat.VERSION),
          "use the version of raftctl that wrote it");
    }
    long index = buffer.getLong();
    long term = buffer.getLong();
    byte[] cluster = part(buffer);
    byte[] configuration = cluster == null ? null : part(buffer);
    if (index < 0 || term < 0 || cluster == null || configuration == null) {
      throw new SnapshotDamagedException(name, 0, "the header has impossible values");
    }
    return new SnapshotHeader(
        new EntryId(term, index), new String(cluster, StandardCharsets.UTF_8), configuration);
  }

  /// Reads a length and as many bytes; null if there are fewer.
  private static byte @Nullable [] part(ByteBuffer buffer) {
    int length = buffer.remaining() < 4 ? -1 : buffer.getInt();
    if (length < 0 || length > buffer.remaining()) {
      return null;
    }
    byte[] part = new byte[length];
    buffer.get(part);
    return part;
  }
}
