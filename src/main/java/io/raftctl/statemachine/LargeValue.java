package io.raftctl.statemachine;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;

/// A value of the store that is kept outside the heap. Its content never changes.
///
/// Any thread may read it, but a read may wait for the disk. So neither the loop's thread nor the
/// one that serves the sockets reads a value that is part of the state.
public interface LargeValue {
  /// A value up to this length stays in the heap until its history is sealed.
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

  /// Some of its bytes, as a value of their own.
  ///
  /// @param checksum their CRC32C, so that they can be read without the others
  default LargeValue slice(int offset, int length, int checksum) {
    LargeValue whole = this;
    return new LargeValue() {
      @Override
      public int length() {
        return length;
      }

      @Override
      public byte[] read() {
        return Arrays.copyOfRange(whole.read(), offset, offset + length);
      }
    };
  }
}
