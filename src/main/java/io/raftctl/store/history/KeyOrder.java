package io.raftctl.store.history;

import java.util.Arrays;

/// Sorts the indexes of keys, with a merge sort. Java's own sort needs an object for each index,
/// and gives the compiler of a busy node much more work.
final class KeyOrder {
  private final byte[] keys;
  private final int[] offsets;

  /// The first eight bytes of each key after the prefix of all keys. They decide most comparisons.
  private final long[] heads;

  private final int[] order;
  private final int[] copy;

  /// @param keys one after another
  /// @param offsets the beginning of each key, and the end of the last one
  KeyOrder(byte[] keys, int[] offsets) {
    this.keys = keys;
    this.offsets = offsets;
    int count = offsets.length - 1;
    heads = new long[count];
    order = new int[count];
    copy = new int[count];
    int prefixLength = offsets[1];
    for (int index = 1; index < count; index++) {
      int differs =
          Arrays.mismatch(keys, 0, prefixLength, keys, offsets[index], offsets[index + 1]);
      prefixLength = differs < 0 ? prefixLength : differs;
    }
    for (int index = 0; index < count; index++) {
      heads[index] = head(offsets[index] + prefixLength, offsets[index + 1]);
    }
  }

  private long head(int from, int end) {
    long head = 0;
    for (int at = from; at < from + Long.BYTES; at++) {
      head = head << Byte.SIZE | (at < end ? keys[at] & 0xff : 0);
    }
    return head;
  }

  int compare(int left, int right) {
    return heads[left] != heads[right]
        ? Long.compareUnsigned(heads[left], heads[right])
        : Arrays.compareUnsigned(
            keys, offsets[left], offsets[left + 1], keys, offsets[right], offsets[right + 1]);
  }

  /// The indexes in the order of their keys. Equal keys keep their order.
  int[] sorted() {
    sort(0, order.length);
    return order;
  }

  private void sort(int from, int to) {
    if (to - from == 1) {
      order[from] = from;
    } else {
      int middle = (from + to) >>> 1;
      sort(from, middle);
      sort(middle, to);
      merge(from, middle, to);
    }
  }

  private void merge(int from, int middle, int to) {
    System.arraycopy(order, from, copy, from, middle - from);
    int left = from;
    int right = middle;
    for (int at = from; left < middle; at++) {
      boolean isRightFirst = right < to && compare(order[right], copy[left]) < 0;
      order[at] = isRightFirst ? order[right++] : copy[left++];
    }
  }
}
