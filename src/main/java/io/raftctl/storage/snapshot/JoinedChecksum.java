package io.raftctl.storage.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The CRC32C of a sequence of parts, some of which are known only by their own CRC32C.
///
/// A CRC is the remainder of a division of polynomials. So the CRC of two parts is that of the
/// first one times x to the power of the second one's bits, plus that of the second one. The
/// highest bit of an `int` is the coefficient of x⁰.
final class JoinedChecksum {
  private static final int POLYNOMIAL = 0x82f63b78;
  private static final int ONE = 1 << 31;

  /// `POWERS[n][digit]` is the factor for `digit × 256ⁿ` bytes.
  private static final int[][] POWERS = powers();

  private final CRC32C crc = new CRC32C();
  private int value;
  private long length;

  /// Appends the remaining bytes of the buffer.
  void add(ByteBuffer bytes) {
    int count = bytes.remaining();
    crc.reset();
    crc.update(bytes);
    add((int) crc.getValue(), count);
  }

  void add(JoinedChecksum part) {
    add(part.value, Math.toIntExact(part.length));
  }

  /// Appends `count` bytes that have this checksum.
  void add(int checksum, int count) {
    for (int left = count, place = 0; left != 0; left >>>= Byte.SIZE, place++) {
      value = multiply(POWERS[place][left & 0xff], value);
    }
    value ^= checksum;
    length += count;
  }

  int value() {
    return value;
  }

  long length() {
    return length;
  }

  private static int multiply(int first, int second) {
    int product = 0;
    int shifted = second;
    for (int bits = first; bits != 0; bits <<= 1) {
      product ^= shifted & (bits >> 31);
      shifted = (shifted >>> 1) ^ (POLYNOMIAL & -(shifted & 1));
    }
    return product;
  }

  private static int[][] powers() {
    int[][] powers = new int[Integer.BYTES][256];
    int step = ONE >>> Byte.SIZE;
    for (int[] place : powers) {
      int power = ONE;
      for (int digit = 0; digit < place.length; digit++) {
        place[digit] = power;
        power = multiply(power, step);
      }
      step = power;
    }
    return powers;
  }
}
