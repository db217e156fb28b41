package io.raftctl.store.keyspace;

import io.raftctl.store.request.Bytes;
import io.raftctl.store.request.KeyRange;
import io.raftctl.store.request.KeyValue;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The sizes of the current keys by prefix, as `du` shows those of directories. It reads no value.
///
/// @param largest the largest prefixes first
/// @param count the number of all prefixes
public record PrefixSizes(Size total, List<Size> largest, long count) {
  private static final Comparator<Size> LARGEST_FIRST =
      Comparator.comparingLong(Size::bytes).reversed().thenComparing(Size::prefix);

  /// @param bytes those of the keys and their values
  /// @param writes the sum of the versions of the keys
  public record Size(Bytes prefix, long keys, long bytes, long writes) {
    Size plus(KeyValue pair) {
      return new Size(prefix, keys + 1, bytes + pair.length(), writes + pair.version());
    }
  }

  /// @param depth each prefix ends after so many more separators than `start`, or with its key
  /// @param limit the most prefixes to keep in memory
  public static PrefixSizes of(KeySpace keys, Bytes start, byte separator, int depth, int limit) {
    TreeSet<Size> largest = new TreeSet<>(LARGEST_FIRST);
    Size total = new Size(start, 0, 0, 0);
    Size current = null;
    long count = 0;
    for (KeyValue pair : keys.pairs(KeyRange.prefix(start))) {
      Bytes prefix = prefix(pair.key(), start.length(), separator, depth);
      if (current == null || !current.prefix.equals(prefix)) { // The keys of a prefix are adjacent.
        keep(current, largest, limit);
        current = new Size(prefix, 0, 0, 0);
        count++;
      }
      current = current.plus(pair);
      total = total.plus(pair);
    }
    keep(current, largest, limit);
    return new PrefixSizes(total, List.copyOf(largest), count);
  }

  private static void keep(@Nullable Size size, NavigableSet<Size> largest, int limit) {
    if (size != null && largest.add(size) && largest.size() > limit) {
      largest.removeLast();
    }
  }

  /// A separator right after the start does not count, as in `/registry/`.
  private static Bytes prefix(Bytes key, int from, byte separator, int depth) {
    byte[] bytes = key.shared();
    for (int i = from + 1, found = 0; i < bytes.length; i++) {
      if (bytes[i] == separator && ++found == depth) {
        return Bytes.wrap(Arrays.copyOf(bytes, i + 1));
      }
    }
    return key;
  }
}
