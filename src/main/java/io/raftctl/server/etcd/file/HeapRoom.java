package io.raftctl.server.etcd.file;

import io.raftctl.storage.StorageException;

/// Ends the reading of a snapshot before its keys fill the heap. Java would end the whole process.
final class HeapRoom {
  private HeapRoom() {}

  /// @param bytes the size of the next key with its value
  /// @throws StorageException if the heap has no room for it
  static void require(long bytes) {
    long heap = Runtime.getRuntime().maxMemory();
    // The garbage is collected at a lower mark than the one that refuses, or each key would do it.
    if (free() < heap / 10 + 3 * bytes) {
      System.gc();
      if (free() < heap / 7 + 3 * bytes) {
        throw new StorageException(
            "the snapshot does not fit into a heap of %d MiB".formatted(heap >> 20),
            "give raftctl more, as with RAFTCTL_JAVA_OPTS=-Xmx%dg".formatted((heap >> 28) + 1));
      }
    }
  }

  private static long free() {
    Runtime java = Runtime.getRuntime();
    return java.maxMemory() - java.totalMemory() + java.freeMemory();
  }
}
