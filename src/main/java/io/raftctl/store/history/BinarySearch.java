package io.raftctl.store.history;

import java.util.function.IntPredicate;

/// Searches sorted data that is not in a list.
public final class BinarySearch {
  private BinarySearch() {}

  /// The first index that matches, or `size` if none does. All later indexes must match too.
  public static int first(int size, IntPredicate matches) {
    int low = 0;
    int high = size;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (matches.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
