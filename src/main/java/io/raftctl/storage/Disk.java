package io.raftctl.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One directory of a file system. The simulator has an implementation that loses writes, tears
/// them and fails.
///
/// There are no subdirectories. A crash may undo every write since the last [File#sync()] of the
/// file, in any subset of its 512-byte sectors, and may tear a write at any byte. It may also undo
/// every creation, rename and removal since the last [#syncDirectory()].
public interface Disk {
  /// The names of all files, ascending.
  List<String> list() throws IOException;

  /// Opens a file that exists.
  File open(String name) throws IOException;

  /// Creates an empty file and opens it; it must not exist.
  ///
  /// @throws NoRoomException if the disk is full
  File create(String name) throws IOException;

  /// Renames a file atomically, and replaces an existing file of the new name.
  ///
  /// @throws NoRoomException if the disk is full; then nothing has changed
  void rename(String from, String to) throws IOException;

  /// Removes a file, which must exist.
  void remove(String name) throws IOException;

  /// Returns once all creations, renames and removals so far survive a crash.
  void syncDirectory() throws IOException;

  /// The space that files can still take; [Long#MAX_VALUE] if it is unknown.
  long freeBytes();

  /// One of these files that another program has deleted or replaced since this process opened it;
  /// null if there is none. Writes to such a file still succeed, but no later start finds them.
  @Nullable String findUnlinked(Predicate<String> names) throws IOException;

  /// Empties the directory, and keeps its files where no node uses them. After a crash, the call
  /// can be repeated.
  ///
  /// @param mark the file that stays until all others are gone
  /// @return the place of the files, for a message
  String setAside(String mark) throws IOException;

  /// An open file. Positions and sizes are in bytes.
  interface File extends AutoCloseable {
    long size() throws IOException;

    /// Reads from `position` until `target` is full or the file ends.
    ///
    /// @return the number of bytes read
    int read(ByteBuffer target, long position) throws IOException;

    /// Writes all of `source` at `position`. The file grows if necessary.
    ///
    /// @throws NoRoomException if the disk is full; then a part may have been written
    void write(ByteBuffer source, long position) throws IOException;

    /// Makes the first bytes of the file zeros, and reserves their space, without writing them. It
    /// is synced like a write. The first sync of each later write takes longer, because the file
    /// system has to record that these blocks are in use.
    ///
    /// @return false if that is not possible. The bytes may then have any content
    default boolean allocateZeros(long bytes) {
      return false;
    }

    /// Removes the bytes from `size` on, if there are any, and syncs the file. It needs no free
    /// space.
    void truncate(long size) throws IOException;

    /// Returns once all writes so far survive a crash. A failure is final. A second call could
    /// succeed although the operating system has dropped the data of the first.
    void sync() throws IOException;

    /// Like [#sync], but it may return before the sync has ended. The next call of either method
    /// then waits for that sync, and reports its failure.
    default void beginSync() throws IOException {
      sync();
    }

    @Override
    void close() throws IOException;
  }
}
