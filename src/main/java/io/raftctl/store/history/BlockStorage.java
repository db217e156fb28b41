package io.raftctl.store.history;

import io.raftctl.statemachine.LargeValue;
import java.io.IOException;

/// Takes the parts of new blocks. For one thread.
public interface BlockStorage {
  /// An input whose history may be sealed while it is read.
  interface Source {
    BlockStorage blocks();
  }

  BlockOptions options();

  /// Whether the disk has enough free space for more blocks.
  boolean hasRoom();

  /// Writes the first bytes of an array, and keeps no reference to it.
  ///
  /// @throws IOException if the disk is full
  LargeValue write(byte[] bytes, int length) throws IOException;
}
