package io.raftctl.store.request;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// An immutable sequence of bytes. The order is that of unsigned bytes; a prefix comes first.
public final class Bytes implements Comparable<Bytes> {
  public static final Bytes EMPTY = new Bytes(new byte[0]);

  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /// Uses the array without a copy, so the caller must not change it any more.
  public static Bytes wrap(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new Bytes(bytes);
  }

  /// The text in UTF-8.
  public static Bytes of(String text) {
    return wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  public int length() {
    return bytes.length;
  }

  public boolean isEmpty() {
    return bytes.length == 0;
  }

  public boolean startsWith(Bytes prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.equals(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length);
  }

  /// The first bytes, up to a limit. A character of UTF-8 that the limit cuts in two is left out.
  public Bytes start(int lengthMax) {
    if (bytes.length <= lengthMax) {
      return this;
    }
    int length = lengthMax;
    while (length > Math.max(0, lengthMax - 3) && (bytes[length] & 0xc0) == 0x80) {
      length--;
    }
    return wrap(Arrays.copyOf(bytes, length));
  }

  /// The same bytes with one more at the end. With a zero byte, this is the next possible key.
  public Bytes with(int last) {
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    longer[bytes.length] = (byte) last;
    return wrap(longer);
  }

  /// These bytes, followed by others.
  public Bytes with(Bytes end) {
    return wrap(
        ByteBuffer.allocate(length() + end.length()).put(shared()).put(end.shared()).array());
  }

  /// The bytes themselves, which must not be changed.
  public byte[] shared() {
    return bytes;
  }

  /// A copy of the bytes.
  public byte[] toArray() {
    return bytes.clone();
  }

  /// A read-only view of the bytes.
  public ByteBuffer buffer() {
    return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
  }

  /// Whether the text has characters that need four bytes in UTF-8, and so two `char`s in Java.
  public boolean hasCharacterOfFourBytes() {
    for (byte each : bytes) {
      if ((each & 0xf0) == 0xf0) {
        return true;
      }
    }
    return false;
  }

  /// The bytes as UTF-8. Each invalid sequence becomes U+FFFD.
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /// The bytes as text; null if they are not UTF-8.
  public @Nullable String exactText() {
    String text = text();
    // Invalid bytes become this character, so only texts that contain it need the check.
    return text.indexOf('\uFFFD') < 0 || equals(of(text)) ? text : null;
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return text();
  }
}
