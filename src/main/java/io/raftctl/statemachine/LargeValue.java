package io.raftctl.statemachine;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;

/// A value of the store that is kept outside the heap. Its content never changes.
///
/// Any thread may read it, but a read may wait for the disk. So neither the loop's thread nor the
/// one that serves the sockets reads a value that is part of the state.
public interface LargeValue {
  /// A value up to this length stays in the heap until it is far back in the history.
  int SMALL_BYTES_MAX = 256;

  int length();

  /// The content, which must not be changed.
  ///
  /// @throws UnreadableValueException if it is corrupt or gone
  byte[] read();

  /// Appends the content to a buffer. After a failure, the buffer may contain corrupt bytes.
  default void readInto(ByteBuffer target) {
    target.put(read());
  }

  /// Like [#read], but a long value need not be in memory as a whole. Its checksum is verified
  /// before this method returns.
  default InputStream open() {
    return new ByteArrayInputStream(read());
  }
}
