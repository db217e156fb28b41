package io.raftctl.store.request;

import java.util.Arrays;

/// The keys of a request, as etcd's protocol names them.
///
/// @param end empty: only the key `start`. A single zero byte: all keys from `start` on. Otherwise:
///   all keys from `start` up to `end`, without `end`
public record KeyRange(Bytes start, Bytes end) {
  private static final Bytes UNBOUNDED = Bytes.wrap(new byte[1]);

  public static final KeyRange ALL = from(Bytes.EMPTY);

  public static KeyRange key(Bytes key) {
    return new KeyRange(key, Bytes.EMPTY);
  }

  public static KeyRange from(Bytes start) {
    return new KeyRange(start, UNBOUNDED);
  }

  public static KeyRange prefix(Bytes prefix) {
    byte[] end = prefix.toArray();
    int last = end.length - 1;
    while (last >= 0 && end[last] == (byte) 0xff) {
      last--;
    }
    if (last < 0) {
      return from(prefix);
    }
    end[last]++;
    return new KeyRange(prefix, Bytes.wrap(Arrays.copyOf(end, last + 1)));
  }

  public boolean isSingleKey() {
    return end.isEmpty();
  }

  public boolean isUnbounded() {
    return end.equals(UNBOUNDED);
  }

  /// Whether no key can be in the range.
  public boolean isEmpty() {
    return !isSingleKey() && !isUnbounded() && start.compareTo(end) >= 0;
  }

  public boolean contains(Bytes key) {
    return isSingleKey()
        ? key.equals(start)
        : key.compareTo(start) >= 0 && (isUnbounded() || key.compareTo(end) < 0);
  }
}
