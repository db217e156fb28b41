package io.raftctl.storage;

import io.raftctl.raft.DiskSpace;
import io.raftctl.raft.Entry;

/// An upper limit for the next write to a log.
///
/// @param bytes the size of all entries, each counted as [DiskSpace#bytesOf(Entry)]
/// @param bytesOfLargest the size of the largest entry
/// @param newLog whether the log may have to start anew first ([LogStore#startAfter])
public record WriteLimits(long bytes, long bytesOfLargest, boolean newLog) {
  public static final WriteLimits NOTHING = new WriteLimits(0, 0, false);

  /// The same with another entry that has this many bytes of data.
  public WriteLimits andData(int length) {
    long more = DiskSpace.bytesOf(length);
    return new WriteLimits(bytes + more, Math.max(bytesOfLargest, more), newLog);
  }

  /// The same, and the log may have to start anew.
  public WriteLimits andNewLog() {
    return new WriteLimits(bytes, bytesOfLargest, true);
  }
}
