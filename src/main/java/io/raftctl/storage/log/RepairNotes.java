package io.raftctl.storage.log;

import io.raftctl.storage.BlockWriter;
import io.raftctl.storage.ControlBlock;
import io.raftctl.storage.Disk;
import io.raftctl.storage.NoRoomException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// The segments in which synced bytes are being overwritten. Each has an empty file
/// `repair-00000012`, from before the first write until the writes are synced.
///
/// If a sync fails, the operating system treats the unwritten data as written. The process ends.
/// The next one reads the bytes from memory and finds them intact, but its syncs do not write them,
/// so a power loss would destroy them. Therefore a start writes all records again that are not
/// known to be synced, and all records in the segments with such a file ([StartRepair]).
///
/// A full disk may refuse a new file. Then one note stands for all segments: a [ControlBlock]
/// without fields, in the second sector of `log-start`. That sector exists already.
final class RepairNotes {
  private static final long MAGIC = 0x7261667463746c52L; // "raftctlR"
  private static final int VERSION = 1;
  private static final int COMMON_AT = ControlBlock.BYTES;

  private final Disk disk;
  private final SortedSet<Long> segments = new TreeSet<>();

  /// Whether there is a note that stands for all segments.
  private boolean common;

  RepairNotes(Disk disk) {
    this.disk = disk;
  }

  /// Reads the notes of a previous process.
  static RepairNotes read(Disk disk) throws IOException {
    RepairNotes notes = new RepairNotes(disk);
    try (Disk.File file = disk.open(LogStart.NAME)) {
      notes.common =
          ControlBlock.read(disk, LogStart.NAME, file, COMMON_AT, MAGIC, VERSION) != null;
    }
    for (String name : disk.list()) {
      if (SegmentName.isRepair(name) || (notes.common && SegmentName.is(name))) {
        notes.segments.add(SegmentName.number(name));
      }
    }
    return notes;
  }

  /// The numbers of the segments, ascending.
  SortedSet<Long> segments() {
    return segments;
  }

  /// Adds a note, and returns once it survives a crash.
  void begin(long segment) throws IOException {
    if (!common && !segments.contains(segment)) {
      try {
        disk.create(SegmentName.ofRepair(segment)).close();
        // This sync is a precaution: no crash is known that needs it.
        disk.syncDirectory();
      } catch (NoRoomException e) {
        writeCommon(ControlBlock.seal(ControlBlock.begin(MAGIC, VERSION)));
        common = true;
      }
    }
    segments.add(segment);
  }

  private void writeCommon(ByteBuffer block) throws IOException {
    try (Disk.File file = disk.open(LogStart.NAME)) {
      BlockWriter.overwrite(file, block, COMMON_AT);
      file.sync();
    }
  }

  /// Removes the notes after all writes are synced. A crash may restore them, which costs the next
  /// start some writes.
  void end() throws IOException {
    if (common) {
      writeCommon(ByteBuffer.allocate(ControlBlock.BYTES));
      common = false;
    }
    List<String> files = segments.isEmpty() ? List.of() : disk.list();
    for (String name : files) {
      if (SegmentName.isRepair(name)) {
        disk.remove(name);
      }
    }
    segments.clear();
  }
}
