package io.raftctl.store.history;

import java.util.Arrays;

/// Bytes that are being encoded, with the fields of [FieldFormat]. Unlike a stream, it takes no
/// lock.
final class PageBuffer {
  private static final int NUMBER_BYTES_MAX = 10;

  private byte[] bytes = new byte[256];
  private int length;

  /// Valid up to [#length], and until the next change.
  byte[] array() {
    return bytes;
  }

  int length() {
    return length;
  }

  void clear() {
    length = 0;
  }

  void putByte(int one) {
    reserve(1);
    bytes[length++] = (byte) one;
  }

  void putInt(int number) {
    reserve(Integer.BYTES);
    for (int shift = Integer.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
      bytes[length++] = (byte) (number >>> shift);
    }
  }

  void putLong(long number) {
    putInt((int) (number >>> Integer.SIZE));
    putInt((int) number);
  }

  void putNumber(long number) {
    reserve(NUMBER_BYTES_MAX);
    long left = number;
    for (; (left & ~0x7fL) != 0; left >>>= 7) {
      bytes[length++] = (byte) (left | 0x80);
    }
    bytes[length++] = (byte) left;
  }

  void put(byte[] source) {
    put(source, 0, source.length);
  }

  void put(byte[] source, int from, int count) {
    reserve(count);
    System.arraycopy(source, from, bytes, length, count);
    length += count;
  }

  /// Adds the length of another buffer as a number, and then its bytes.
  void putWithLength(PageBuffer other) {
    putNumber(other.length);
    put(other.bytes, 0, other.length);
  }

  private void reserve(int count) {
    if (count > bytes.length - length) {
      bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
    }
  }
}
