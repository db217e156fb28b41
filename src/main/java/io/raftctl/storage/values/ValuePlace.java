package io.raftctl.storage.values;

import java.util.Comparator;
import java.util.zip.CRC32C;

/// The position of a value in a value file.
///
/// @param file the number of the file, from 1
/// @param checksum CRC32C of the value
public record ValuePlace(int file, int offset, int length, int checksum)
    implements Comparable<ValuePlace> {
  private static final Comparator<ValuePlace> ORDER =
      Comparator.comparingInt(ValuePlace::file).thenComparingInt(ValuePlace::offset);

  public static int checksumOf(byte[] value) {
    return checksumOf(value, value.length);
  }

  static int checksumOf(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }

  /// Whether these bytes are the value that belongs here.
  public boolean matches(byte[] value) {
    return value.length == length && checksumOf(value) == checksum;
  }

  /// The place of some of its bytes.
  public ValuePlace slice(int from, int count, int ofSlice) {
    return new ValuePlace(file, offset + from, count, ofSlice);
  }

  /// The offset of the first byte after the value.
  long end() {
    return (long) offset + length;
  }

  /// Whether this value begins where another one ends.
  public boolean follows(ValuePlace other) {
    return file == other.file && offset == other.end();
  }

  /// Written out, because the generated method of a record takes long to compile.
  @Override
  public boolean equals(Object other) {
    return other instanceof ValuePlace it
        && file == it.file
        && offset == it.offset
        && length == it.length
        && checksum == it.checksum;
  }

  @Override
  public int hashCode() {
    return 31 * file + offset;
  }

  @Override
  public int compareTo(ValuePlace other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return ValueFiles.name(file) + ", byte " + offset;
  }
}
