package io.raftctl.store.keyspace;

import java.util.Arrays;

/// Sorts the indexes of keys, with a merge sort. Java's own sort needs an object for each index,
/// and gives the compiler of a busy node much more work.
final class KeyOrder {
  private final byte[][] keys;
  private final int[] order;
  private final int[] copy;

  private KeyOrder(byte[][] keys) {
    this.keys = keys;
    this.order = new int[keys.length];
    this.copy = new int[keys.length];
  }

  /// Equal keys keep their order.
  static int[] of(byte[][] keys) {
    KeyOrder sorter = new KeyOrder(keys);
    sorter.sort(0, keys.length);
    return sorter.order;
  }

  private void sort(int from, int to) {
    if (to - from == 1) {
      order[from] = from;
    } else if (from < to) {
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
      boolean isRightFirst =
          right < to && Arrays.compareUnsigned(keys[order[right]], keys[copy[left]]) < 0;
      order[at] = isRightFirst ? order[right++] : copy[left++];
    }
  }
}
