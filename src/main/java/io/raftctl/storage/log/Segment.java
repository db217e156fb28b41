package io.raftctl.storage.log;

import io.raftctl.storage.BlockWriter;
import io.raftctl.storage.ControlBlock;
import io.raftctl.storage.Disk;
import io.raftctl.storage.NoRoomException;
import io.raftctl.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// One file of the log. It has a fixed size: a header of one sector, then records, then zeros, and
/// at its end copies of all headers.
///
/// A file gets its name only after all of it is written and synced. So a file of that name never
/// has a torn header, a missing block or bytes of another file.
final class Segment {
  /// The first byte after the header.
  static final int FIRST = ControlBlock.BYTES;

  private static final int VERSION = 2;
  private static final long MAGIC = 0x7261667463746c4cL; // "raftctlL"

  /// The most zeros in one write. Linux caches a file in units as large as the writes that created
  /// it, and each later write and sync goes through all blocks of such a unit.
  private static final int CHUNK = 32 << 10;

  /// The fewest bytes between two syncs while a segment is filled.
  private static final int PIECE_BYTES_MIN = 1 << 20;

  private final long number;
  private final Disk.File file;
  private final int bytes;
  private final ByteBuffer header;

  /// @param number its number, from 1 without a gap
  /// @param file open until [#close()]
  /// @param bytes its size
  /// @param header its [ControlBlock]
  Segment(long number, Disk.File file, int bytes, ByteBuffer header) {
    this.number = number;
    this.file = file;
    this.bytes = bytes;
    this.header = header;
  }

  long number() {
    return number;
  }

  Disk.File file() {
    return file;
  }

  int bytes() {
    return bytes;
  }

  String name() {
    return SegmentName.of(number);
  }

  /// The start value for the checksum of every record, so that a record of another segment or node
  /// is not accepted here.
  int seed() {
    return header.getInt(0);
  }

  /// Creates an empty segment with a single sync, while the log waits for it. An existing empty one
  /// of the same number is replaced.
  ///
  /// @throws NoRoomException if the disk is full; then the file is removed
  static Segment create(Disk disk, long number, int bytes, int owner) throws IOException {
    return create(disk, number, bytes, owner, new Filling(() -> bytes, false));
  }

  /// The same while another thread uses the log.
  ///
  /// The segment is synced piece by piece, because a sync of the log has to wait for the current
  /// piece.

  static Segment create(Disk disk, long number, int bytes, int owner, Filling filling)
      throws IOException {
    if (disk.list().contains(SegmentName.TEMPORARY)) {
      disk.remove(SegmentName.TEMPORARY);
    }
    Disk.File file = disk.create(SegmentName.TEMPORARY);
    return create(disk, file, SegmentName.TEMPORARY, number, bytes, owner, filling);
  }

  /// The same with an existing file that is empty, or has that size and is not needed any more.
  ///
  /// @param name the name of the file
  static Segment create(
      Disk disk, Disk.File file, String name, long number, int bytes, int owner, Filling filling)
      throws IOException {
    ByteBuffer header =
        ControlBlock.seal(
            ControlBlock.begin(MAGIC, VERSION).putLong(number).putLong(bytes).putInt(owner));
    Segment segment = new Segment(number, file, bytes, header);
    try {
      if (filling.allocates() && file.allocateZeros(bytes)) {
        segment.writeHeaders();
      } else {
        segment.fill(filling.pieceBytes());
      }
      disk.rename(name, SegmentName.of(number));
    } catch (NoRoomException e) {
      file.close(); // A removed file takes up space while it is open.
      disk.remove(name);
      throw e;
    }
    disk.syncDirectory();
    return segment;
  }

  private void writeHeaders() throws IOException {
    for (int place : headerPlaces()) {
      file.write(header.duplicate().clear(), place);
    }
    file.sync();
  }

  private void fill(IntSupplier pieceBytes) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate(Math.min(bytes, CHUNK));
    int synced = 0;
    for (int at = 0; at < bytes; at += CHUNK) {
      int end = Math.min(at + CHUNK, bytes);
      file.write(zeros.clear().limit(end - at), at);
      for (int place : headerPlaces()) {
        if (at <= place && place < end) {
          file.write(header.duplicate().clear(), place);
        }
      }
      if (end == bytes || end - synced >= Math.max(PIECE_BYTES_MIN, pieceBytes.getAsInt())) {
        file.sync();
        synced = end;
      }
    }
  }

  /// Opens a segment and checks its header.
  ///
  /// @throws StorageException if the file is not the complete segment of that number and node
  static Segment open(Disk disk, long number, int owner) throws IOException {
    Disk.File file = disk.open(SegmentName.of(number));
    Segment segment = null;
    try {
      segment = check(disk, number, file, owner);
      return segment;
    } finally {
      if (segment == null) {
        file.close();
      }
    }
  }

  private static Segment check(Disk disk, long number, Disk.File file, int owner)
      throws IOException {
    ByteBuffer header = header(disk, number, file, 0);
    ByteBuffer copy = header(disk, number, file, file.size() - ControlBlock.BYTES);
    if (header == null || (copy != null && mismatch(header, number, file.size(), owner) != null)) {
      header = copy;
    }
    String mismatch =
        header == null
            ? "the header of the segment is not intact"
            : mismatch(header, number, file.size(), owner);
    if (header == null || mismatch != null) {
      throw StorageException.damaged(disk, SegmentName.of(number), String.valueOf(mismatch));
    }
    return new Segment(number, file, (int) file.size(), header);
  }

  /// The header or its copy; null if it is damaged or unreadable.
  private static @Nullable ByteBuffer header(Disk disk, long number, Disk.File file, long at)
      throws IOException {
    return ControlBlock.read(disk, SegmentName.of(number), file, Math.max(0, at), MAGIC, VERSION);
  }

  /// The reason why a header does not belong to the segment; null if it does.
  private static @Nullable String mismatch(ByteBuffer header, long number, long size, int owner) {
    ByteBuffer fields = header.duplicate();
    long numberFound = fields.getLong();
    long bytes = fields.getLong();
    if (fields.getInt() != owner) {
      return "the segment belongs to another node or cluster";
    }
    if (numberFound != number) {
      return "this is " + SegmentName.of(numberFound) + " in its place";
    }
    return size == bytes ? null : "the segment has " + size + " bytes instead of " + bytes;
  }

  /// Whether a copy of the header is damaged.
  boolean isHeaderDamaged() {
    for (int place : headerPlaces()) {
      if (!holdsHeader(place)) {
        return true;
      }
    }
    return false;
  }

  /// Restores damaged copies of the header.
  void repairHeader() throws IOException {
    for (int place : headerPlaces()) {
      if (!holdsHeader(place)) {
        overwrite(header.duplicate().clear(), place);
      }
    }
  }

  /// Overwrites bytes that may be unreadable.
  void overwrite(ByteBuffer source, int at) throws IOException {
    BlockWriter.overwrite(file, source, at);
  }

  /// Overwrites unreadable sectors from `from` on with zeros, so that parts of them can be written.
  void clearUnreadable(int from) throws IOException {
    for (int at = from; at < bytes; at += ControlBlock.BYTES) {
      if (!BlockWriter.isReadable(file, ByteBuffer.allocate(ControlBlock.BYTES), at)) {
        overwrite(ByteBuffer.allocate(ControlBlock.BYTES), at);
      }
    }
  }

  private boolean holdsHeader(int place) {
    ByteBuffer found = ByteBuffer.allocate(ControlBlock.BYTES);
    return BlockWriter.isReadable(file, found, place)
        && found.clear().equals(header.duplicate().clear());
  }

  private List<Integer> headerPlaces() {
    return List.of(0, bytes - ControlBlock.BYTES);
  }

  void close() throws IOException {
    file.close();
  }
}
