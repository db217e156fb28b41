package io.raftctl.storage;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Remembers which file each name of a directory stood for when this process opened it. Any thread
/// may call.
final class OpenedFiles {
  /// Asks the file system.
  interface KeyReader {
    /// Null if there is no such file.
    @Nullable Object keyOf(String name) throws IOException;
  }

  private final KeyReader current;

  /// The system's key of each file, such as its device and inode.
  private final ConcurrentNavigableMap<String, Object> keys = new ConcurrentSkipListMap<>();

  OpenedFiles(KeyReader current) {
    this.current = current;
  }

  /// The first file of a name counts, until this process renames or removes it.
  void opened(String name) throws IOException {
    if (!keys.containsKey(name)) {
      Object key = current.keyOf(name);
      if (key != null) {
        keys.putIfAbsent(name, key);
      }
    }
  }

  /// Must be called before this process renames, replaces or removes a file.
  void forget(String name) {
    keys.remove(name);
  }

  /// See [Disk#findUnlinked].
  @SuppressWarnings("ReferenceEquality") // The name may have been forgotten and opened again since.
  @Nullable String findUnlinked(Predicate<String> names) throws IOException {
    for (Map.Entry<String, Object> file : keys.entrySet()) {
      String name = file.getKey();
      if (names.test(name)
          && !file.getValue().equals(current.keyOf(name))
          && keys.get(name) == file.getValue()) {
        return name;
      }
    }
    return null;
  }
}
