package io.raftctl.store.history;

import java.util.function.IntBinaryOperator;

/// Sorts the indexes of keys, with a merge sort. Java's own sort needs an object for each index,
/// and gives the compiler of a busy node much more work.
final class KeyOrder {
  private final IntBinaryOperator compare;
  private final int[] order;
  private final int[] copy;

  private KeyOrder(int count, IntBinaryOperator compare) {
    this.compare = compare;
    this.order = new int[count];
    this.copy = new int[count];
  }

  /// Equal keys keep their order.
  ///
  /// @param compare compares the keys with two indexes
  static int[] of(int count, IntBinaryOperator compare) {
    KeyOrder sorter = new KeyOrder(count, compare);
    sorter.sort(0, count);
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
      boolean isRightFirst = right < to && compare.applyAsInt(order[right], copy[left]) < 0;
      order[at] = isRightFirst ? order[right++] : copy[left++];
    }
  }
}
