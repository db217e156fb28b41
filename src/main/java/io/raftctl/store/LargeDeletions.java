package io.raftctl.store;

import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;

/// The log indexes of the last large deletions. The reply to an etcd client has only the revision,
/// but an operator needs the index to undo one. Any thread may call.
public final class LargeDeletions {
  public static final int KEYS_MIN = 1_000;

  private static final int KEPT = 16;

  private final ConcurrentSkipListMap<Long, Long> indexes = new ConcurrentSkipListMap<>();

  void add(long revision, long index) {
    indexes.put(revision, index);
    if (indexes.size() > KEPT) {
      indexes.pollFirstEntry();
    }
  }

  public OptionalLong indexOf(long revision) {
    Long index = indexes.get(revision);
    return index == null ? OptionalLong.empty() : OptionalLong.of(index);
  }
}
