package io.raftctl.lab.linearizability.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The configurations that the search has visited. A configuration consists of the operations
/// ordered so far and the object's state.
///
/// Each has a few words, which are stored in large arrays to save memory. All words are compared,
/// so that two configurations never count as one.
final class ConfigurationSet {
  private static final int CHUNK_BITS = 14;
  private static final int CHUNK = 1 << CHUNK_BITS;

  private final List<long[]> chunks = new ArrayList<>();
  private final long wordsMax;

  /// The number of words in all chunks, and of those that [#reserve] counts.
  private long used;

  private int roomInChunk;

  /// A hash table with the positions of configurations, plus one; 0 marks a free place.
  private long[] table = new long[1 << 10];

  private int size;

  /// @param wordsMax the limit of the memory for this set and for [#reserve], in words
  ConfigurationSet(long wordsMax) {
    this.wordsMax = wordsMax;
  }

  /// The number of configurations.
  int size() {
    return size;
  }

  /// Adds a configuration.
  ///
  /// @return false if the set already has it
  boolean add(long[] words, int length) {
    if (2 * size > table.length) {
      grow();
    }
    int place = hash(words, 0, length) & (table.length - 1);
    while (table[place] != 0) {
      if (holds(table[place] - 1, words, length)) {
        return false;
      }
      place = (place + 1) & (table.length - 1);
    }
    table[place] = store(words, length) + 1;
    size++;
    return true;
  }

  /// Counts words outside of the set towards its limit.
  void reserve(long words) {
    used += words;
  }

  boolean isFull() {
    // While the table grows, there are the old one and one of twice its size.
    long tables = 2 * size >= table.length ? 3L * table.length : table.length;
    return used + tables > wordsMax;
  }

  private boolean holds(long at, long[] words, int length) {
    long[] chunk = chunks.get((int) (at >> CHUNK_BITS));
    int from = (int) at & (CHUNK - 1);
    return chunk[from] == length
        && Arrays.equals(chunk, from + 1, from + 1 + length, words, 0, length);
  }

  /// Stores the length and the words of a configuration within one chunk. A very long one gets a
  /// chunk of its own.
  private long store(long[] words, int length) {
    if (roomInChunk < 1 + length) {
      chunks.add(new long[Math.max(CHUNK, 1 + length)]);
      roomInChunk = chunks.getLast().length;
      used += roomInChunk;
    }
    long[] chunk = chunks.getLast();
    int from = chunk.length == CHUNK ? CHUNK - roomInChunk : 0;
    chunk[from] = length;
    System.arraycopy(words, 0, chunk, from + 1, length);
    roomInChunk = chunk.length == CHUNK ? roomInChunk - 1 - length : 0;
    return ((long) (chunks.size() - 1) << CHUNK_BITS) + from;
  }

  private void grow() {
    long[] old = table;
    table = new long[old.length * 2];
    for (long entry : old) {
      if (entry != 0) {
        long[] chunk = chunks.get((int) ((entry - 1) >> CHUNK_BITS));
        int from = (int) (entry - 1) & (CHUNK - 1);
        int length = (int) chunk[from];
        int place = hash(chunk, from + 1, length) & (table.length - 1);
        while (table[place] != 0) {
          place = (place + 1) & (table.length - 1);
        }
        table[place] = entry;
      }
    }
  }

  private static int hash(long[] words, int from, int length) {
    long hash = length;
    for (int i = from; i < from + length; i++) {
      hash = (hash ^ words[i]) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 29;
    }
    return (int) (hash ^ (hash >>> 32));
  }
}
