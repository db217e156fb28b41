package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// The sorted keys of one node of a [KeyTree], or of an [EventList]. It is immutable.
///
/// Each key is an object somewhere in the heap, and reading it mostly misses the processor's cache.
/// So the index has the head of each key in one array: its first eight bytes after the prefix that
/// all keys share. A search reads a key only if the heads are equal.
final class KeyIndex {
  /// Limits the memory of the index if keys are very long.
  private static final int PREFIX_BYTES_MAX = 256;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private final byte[][] keys;
  private final long[] heads;

  /// All keys begin with these bytes.
  private final byte[] prefix;

  /// The length of `prefix`, so that a search need not read that array.
  private final int prefixLength;

  private KeyIndex(byte[][] keys, long[] heads, byte[] prefix) {
    this.keys = keys;
    this.heads = heads;
    this.prefix = prefix;
    this.prefixLength = prefix.length;
  }

  /// @param keys ascending and different; the caller must not change the array any more
  static KeyIndex of(byte[][] keys) {
    byte[] prefix = {};
    if (keys.length > 1) {
      byte[] first = keys[0];
      int length = Arrays.mismatch(first, keys[keys.length - 1]);
      prefix = Arrays.copyOf(first, Math.min(length, PREFIX_BYTES_MAX));
    }
    long[] heads = new long[keys.length];
    for (int at = 0; at < keys.length; at++) {
      heads[at] = head(keys[at], prefix.length);
    }
    return new KeyIndex(keys, heads, prefix);
  }

  /// Eight bytes as a number, with zeros after the end of the key. So a lower head belongs to a
  /// lower key.
  private static long head(byte[] key, int from) {
    if (from + Long.BYTES <= key.length) {
      return (long) LONGS.get(key, from);
    }
    long head = 0;
    for (int at = from; at < from + Long.BYTES; at++) {
      head = head << 8 | (at < key.length ? key[at] & 0xff : 0);
    }
    return head;
  }

  byte[] key(int at) {
    return keys[at];
  }

  /// The position of a key. For a missing key it is negative, as in [Arrays#binarySearch].
  int find(Bytes key) {
    long head = head(key.shared(), prefixLength);
    int low = countBelow(head >>> 1);
    int high = low;
    while (high < heads.length && heads[high] >>> 1 == head >>> 1) {
      high++;
    }
    while (low < high) {
      int middle = (low + high) >>> 1;
      int order =
          heads[middle] == head
              ? Arrays.compareUnsigned(keys[middle], key.shared())
              : Long.compareUnsigned(heads[middle], head);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order < 0 ? high : middle;
    }
    // The heads say nothing about a key with another prefix. A key that is found needs no check.
    int side = compareWithPrefix(key);
    return -(side == 0 ? low : side < 0 ? 0 : heads.length) - 1;
  }

  boolean hasKeyIn(KeyRange range) {
    int found = find(range.start());
    int next = found >= 0 ? found : -found - 1;
    return next < keys.length && range.contains(Bytes.wrap(keys[next]));
  }

  /// The number of heads below this one, all without their last bit. Unlike a binary search, it has
  /// no branch that the processor could mispredict.
  private int countBelow(long shortHead) {
    int below = 0;
    for (long each : heads) {
      below += (int) (((each >>> 1) - shortHead) >>> 63);
    }
    return below;
  }

  /// The last position whose key is not after this one, judged by the heads alone. So it may be
  /// wrong, but it reads no key, and has no branch that the processor could mispredict. Equal heads
  /// need a real search; they are common in the root, whose keys share no prefix.
  int guess(Bytes key) {
    long head = head(key.shared(), prefixLength) >>> 1;
    int at = Math.max(0, countBelow(head + 1) - 1);
    return at > 0 && (heads[at - 1] >>> 1) == head ? floor(key) : at;
  }

  /// The last position whose key is not after this one, or else the first position.
  int floor(Bytes key) {
    int found = find(key);
    return found >= 0 ? found : Math.max(0, -found - 2);
  }

  /// Reads something from each cache line of the heads.
  long prefetch() {
    int last = heads.length - 1;
    return heads[last] + heads[last / 4] + heads[last / 2] + heads[last * 3 / 4];
  }

  /// 0 if the key begins with the prefix. Otherwise the key is before or after all keys.
  private int compareWithPrefix(Bytes key) {
    int length = Math.min(key.length(), prefix.length);
    return Arrays.compareUnsigned(key.shared(), 0, length, prefix, 0, prefix.length);
  }

  /// The index with one more key, which belongs at this position.
  KeyIndex with(int at, Bytes key) {
    byte[][] more = Arrays.copyOf(keys, keys.length + 1);
    System.arraycopy(keys, at, more, at + 1, keys.length - at);
    more[at] = key.shared();
    if (compareWithPrefix(key) != 0) {
      return of(more);
    }
    long[] moreHeads = Arrays.copyOf(heads, more.length);
    System.arraycopy(heads, at, moreHeads, at + 1, heads.length - at);
    moreHeads[at] = head(key.shared(), prefix.length);
    return new KeyIndex(more, moreHeads, prefix);
  }

  KeyIndex without(int at) {
    byte[][] fewer = Arrays.copyOf(keys, keys.length - 1);
    long[] fewerHeads = Arrays.copyOf(heads, fewer.length);
    System.arraycopy(keys, at + 1, fewer, at, fewer.length - at);
    System.arraycopy(heads, at + 1, fewerHeads, at, fewer.length - at);
    return new KeyIndex(fewer, fewerHeads, prefix);
  }
}
