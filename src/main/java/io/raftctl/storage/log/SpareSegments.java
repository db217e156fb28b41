package io.raftctl.storage.log;

import io.raftctl.storage.Disk;
import io.raftctl.storage.NoRoomException;
import java.io.IOException;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.jspecify.annotations.Nullable;

/// Removed segments that are kept for reuse, in files `spare-00000003`. Their blocks are allocated,
/// so a log that removes a segment can create another one on a full disk, even if other programs
/// use the rest of the space.
///
/// **A spare is filled with zeros before it becomes a segment again.** Its old records would not be
/// accepted as new ones, because their checksums start from the checksum of the old segment's
/// header ([RecordFormat]). But bytes that are neither zeros nor a record look like damage. So the
/// file is overwritten from end to end and synced like a new one ([Segment#create]). Reuse
/// therefore saves space, but no work. Until the file is synced, it has the name of a spare, so
/// after a crash it is still a spare.
///
/// A segment becomes a spare once it is certain that the log begins after it ([LogStart]). If a
/// crash undoes the renaming, the file has its old name again. Recovery ignores it, whatever it
/// contains by then, because the log begins after it.
///
/// Owned by the log's background thread, and before that by the thread that opens the log. Any
/// thread may call [#any()].
final class SpareSegments {
  private final Disk disk;

  /// The size of a segment.
  private final int bytes;

  private final Deque<String> names = new ConcurrentLinkedDeque<>();

  /// Finds the spares of a previous process.
  SpareSegments(Disk disk, int bytes) throws IOException {
    this.disk = disk;
    this.bytes = bytes;
    disk.list().stream().filter(SegmentName::isSpare).forEach(names::add);
  }

  /// Keeps a closed segment as a spare if it has the size of new segments and there are fewer than
  /// `max` spares; removes it otherwise, or if the disk is too full to rename it. Not synced.
  void retire(String segment, int max) throws IOException {
    if (names.size() >= max || size(segment) != bytes || !keep(segment)) {
      disk.remove(segment);
    }
  }

  /// Returns false if the disk is too full to rename the segment.
  private boolean keep(String segment) throws IOException {
    String name = SegmentName.ofSpare(SegmentName.number(segment));
    try {
      disk.rename(segment, name);
    } catch (NoRoomException e) {
      return false;
    }
    names.add(name);
    return true;
  }

  /// Creates the segment `number` from a spare; null if there is none.
  ///
  /// @throws NoRoomException if even existing blocks cannot be written, because the file system
  ///   copies on write; then the spare is removed
  @Nullable Segment create(long number, int owner, Filling filling) throws IOException {
    while (!names.isEmpty()) {
      String name = names.removeFirst();
      if (size(name) == bytes) {
        return Segment.create(disk, disk.open(name), name, number, bytes, owner, filling);
      }
      disk.remove(name); // Segments had another size before.
    }
    return null;
  }

  boolean any() {
    return !names.isEmpty();
  }

  /// Removes all spares to free their space.
  void removeAll() throws IOException {
    boolean removed = !names.isEmpty();
    while (!names.isEmpty()) {
      disk.remove(names.removeFirst());
    }
    if (removed) {
      disk.syncDirectory();
    }
  }

  private long size(String name) throws IOException {
    try (Disk.File file = disk.open(name)) {
      return file.size();
    }
  }
}
