package io.raftctl.storage;

import java.util.concurrent.Executor;

/// How a log uses its disk.
///
/// @param segmentBytes the size of a segment: a multiple of 512, from 2 KiB to 1 GiB. It may change
///   between two starts
/// @param background runs the preparation of the next segment, and the removal of unneeded ones. A
///   node passes one daemon thread, a simulation `Runnable::run`. It must run every task until the
///   log is closed
public record LogOptions(int segmentBytes, Executor background) {
  public static final int SEGMENT_BYTES_DEFAULT = 16 << 20;
  public static final int SEGMENT_BYTES_MAX = 1 << 30;

  /// For commands that use a directory without a node. The caller's thread does all work.
  public static final LogOptions OFFLINE = new LogOptions(SEGMENT_BYTES_DEFAULT, Runnable::run);

  /// @throws IllegalArgumentException if the size is out of range
  public LogOptions {
    if (segmentBytes < 2048
        || segmentBytes > SEGMENT_BYTES_MAX
        || segmentBytes % ControlBlock.BYTES != 0) {
      throw new IllegalArgumentException(
          "a segment has 2 KiB to 1 GiB, in whole sectors of 512 bytes, not " + segmentBytes);
    }
  }
}
