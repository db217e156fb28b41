package io.raftctl.statemachine.access;

import java.util.HexFormat;

/// The permission of a role for a range of keys. The keys are in hexadecimal digits, which have the
/// order of the bytes.
///
/// @param end as in etcd: empty for the key `start` alone, `00` for all keys from `start` on
public record KeyGrant(Kind kind, String start, String end) {
  /// The longest key at either end of the range.
  public static final int KEY_BYTES_MAX = 4096;

  /// [AccessFormat] stores the position in this list.
  public enum Kind {
    READ,
    WRITE,
    READ_WRITE
  }

  /// @throws IllegalArgumentException if a key is too long
  public static KeyGrant of(Kind kind, byte[] start, byte[] end) {
    int length = Math.max(start.length, end.length);
    if (length > KEY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "a key of a permission can have at most %d bytes, not %d"
              .formatted(KEY_BYTES_MAX, length));
    }
    return new KeyGrant(kind, HexFormat.of().formatHex(start), HexFormat.of().formatHex(end));
  }

  public byte[] startBytes() {
    return HexFormat.of().parseHex(start);
  }

  public byte[] endBytes() {
    return HexFormat.of().parseHex(end);
  }

  boolean hasKeys() {
    return !start.isEmpty() && (end.isEmpty() || end.equals("00") || start.compareTo(end) < 0);
  }

  boolean hasRangeOf(KeyGrant other) {
    return start.equals(other.start) && end.equals(other.end);
  }
}
