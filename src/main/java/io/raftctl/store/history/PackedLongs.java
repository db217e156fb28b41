package io.raftctl.store.history;

import io.raftctl.store.request.FieldFormat;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/// An immutable array of numbers. Each takes as many bits as the difference between the largest and
/// the smallest one needs, so equal numbers take none.
final class PackedLongs {
  private final long smallest;
  private final int bits;
  private final long[] words;

  private PackedLongs(long smallest, int bits, long[] words) {
    this.smallest = smallest;
    this.bits = bits;
    this.words = words;
  }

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

  long sum(int from, int to) {
    long sum = 0;
    for (int index = from; index < to; index++) {
      sum += get(index);
    }
    return sum;
  }

  void write(DataOutputStream out) throws IOException {
    FieldFormat.writeNumber(smallest, out);
    out.writeByte(bits);
    out.writeInt(words.length);
    for (long word : words) {
      out.writeLong(word);
    }
  }

  static PackedLongs read(DataInputStream in) throws IOException {
    long smallest = FieldFormat.number(in);
    int bits = in.readUnsignedByte();
    long[] words = new long[in.readInt()];
    for (int at = 0; at < words.length; at++) {
      words[at] = in.readLong();
    }
    return new PackedLongs(smallest, bits, words);
  }
}
