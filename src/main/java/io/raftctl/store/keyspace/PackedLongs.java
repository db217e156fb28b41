package io.raftctl.store.keyspace;

/// An immutable array of numbers. Each takes as many bits as the difference between the largest and
/// the smallest one needs, so equal numbers take none.
final class PackedLongs {
  private final long smallest;
  private final int bits;
  private final long[] words;

  PackedLongs(long[] numbers) {
    int size = numbers.length;
    long min = Long.MAX_VALUE;
    long max = Long.MIN_VALUE;
    for (long number : numbers) {
      min = Math.min(min, number);
      max = Math.max(max, number);
    }
    smallest = min;
    bits = Long.SIZE - Long.numberOfLeadingZeros(max - min);
    words = new long[Math.ceilDiv(Math.multiplyExact(size, bits), Long.SIZE)];
    for (int index = 0; index < size && bits > 0; index++) {
      set(index, numbers[index] - min);
    }
  }

  private void set(int index, long difference) {
    int word = index * bits / Long.SIZE;
    int shift = index * bits % Long.SIZE;
    words[word] |= difference << shift;
    if (shift + bits > Long.SIZE) {
      words[word + 1] = difference >>> (Long.SIZE - shift);
    }
  }

  boolean isConstant() {
    return bits == 0;
  }

  long get(int index) {
    if (bits == 0) {
      return smallest;
    }
    int word = index * bits / Long.SIZE;
    int shift = index * bits % Long.SIZE;
    long difference = words[word] >>> shift;
    if (shift + bits > Long.SIZE) {
      difference |= words[word + 1] << (Long.SIZE - shift);
    }
    return smallest + (difference & (-1L >>> (Long.SIZE - bits)));
  }
}
