package io.raftctl.store.history;

import io.raftctl.store.request.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.zip.CRC32C;

/// A Bloom filter of the keys of a block, with a byte for each event. It saves the reads of most
/// blocks that lack a key.
final class KeyFilter {
  private static final int BITS_PER_KEY = 4;

  /// Spreads the bits of a checksum. It is part of the format.
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  private final long[] words;

  KeyFilter(int events) {
    words = new long[Math.ceilDiv(events, Long.BYTES)];
  }

  private static long hash(Bytes key) {
    CRC32C crc = new CRC32C();
    crc.update(key.shared());
    return (crc.getValue() + 1) * MIXER;
  }

  /// All bits of a key are in one word, so a test misses the processor's cache once.
  private int word(long hash) {
    return (int) (((hash >>> Integer.SIZE) * words.length) >>> Integer.SIZE);
  }

  private static long bits(long hash) {
    long bits = 0;
    for (int bit = 1; bit <= BITS_PER_KEY; bit++) {
      bits |= 1L << (hash >>> (6 * bit));
    }
    return bits;
  }

  /// Only the encoder of the block calls this.
  void add(Bytes key) {
    long hash = hash(key);
    words[word(hash)] |= bits(hash);
  }

  boolean mayHave(Bytes key) {
    long hash = hash(key);
    return (words[word(hash)] & bits(hash)) == bits(hash);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(words.length * Long.BYTES);
    for (long word : words) {
      out.writeLong(word);
    }
  }

  static KeyFilter read(DataInputStream in) throws IOException {
    KeyFilter filter = new KeyFilter(in.readInt());
    for (int at = 0; at < filter.words.length; at++) {
      filter.words[at] = in.readLong();
    }
    return filter;
  }
}
