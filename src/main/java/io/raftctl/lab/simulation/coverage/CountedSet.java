package io.raftctl.lab.simulation.coverage;

/// A set of numbers that supports only adding and counting. It uses open addressing in a table that
/// is at most half full. The numbers must be hashes, because their low bits are the position in the
/// table.
final class CountedSet {
  private long[] table = new long[1 << 10];
  private boolean hasZero;
  private int size;

  int size() {
    return size;
  }

  void add(long number) {
    if (number == 0) {
      size += hasZero ? 0 : 1;
      hasZero = true;
      return;
    }
    int place = place(number);
    if (table[place] == 0) {
      table[place] = number;
      size++;
      if (2 * size > table.length) {
        grow();
      }
    }
  }

  /// The position of a number, or the free one for it.
  private int place(long number) {
    int mask = table.length - 1;
    int place = (int) number & mask;
    while (table[place] != 0 && table[place] != number) {
      place = (place + 1) & mask;
    }
    return place;
  }

  private void grow() {
    long[] old = table;
    table = new long[2 * old.length];
    for (long number : old) {
      if (number != 0) {
        table[place(number)] = number;
      }
    }
  }
}
