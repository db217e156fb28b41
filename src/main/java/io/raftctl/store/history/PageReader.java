package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import java.util.Arrays;

/// Reads the fields that a [PageBuffer] has written. The checksum of the page is verified before.
final class PageReader {
  private final byte[] bytes;
  private int position;

  PageReader(byte[] bytes) {
    this.bytes = bytes;
  }

  boolean hasMore() {
    return position < bytes.length;
  }

  int position() {
    return position;
  }

  void moveTo(int next) {
    position = next;
  }

  int nextByte() {
    return bytes[position++] & 0xff;
  }

  int nextInt() {
    return nextByte() << 24 | nextByte() << 16 | nextByte() << 8 | nextByte();
  }

  long nextLong() {
    return (long) nextInt() << Integer.SIZE | Integer.toUnsignedLong(nextInt());
  }

  long nextNumber() {
    long number = 0;
    for (int shift = 0; ; shift += 7) {
      int part = nextByte();
      number |= (part & 0x7fL) << shift;
      if (part < 0x80) {
        return number;
      }
    }
  }

  /// A number that fits into an `int`.
  int nextCount() {
    return (int) nextNumber();
  }

  /// Skips so many bytes, and returns the position of the first one.
  int skip(int count) {
    position += count;
    return position - count;
  }

  Bytes copy(int from, int count) {
    return Bytes.wrap(Arrays.copyOfRange(bytes, from, from + count));
  }

  Bytes nextBytes(int count) {
    return copy(skip(count), count);
  }
}
