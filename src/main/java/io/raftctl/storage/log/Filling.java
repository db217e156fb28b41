package io.raftctl.storage.log;

import java.util.function.IntSupplier;

/// How a new segment gets its zeros.
///
/// @param pieceBytes the file is synced after so many bytes, at least 1 MiB. The number may change
/// @param allocates whether the file system may allocate the zeros, so that they are not written.
///   That halves the writes of the log, but makes its syncs slower
record Filling(IntSupplier pieceBytes, boolean allocates) {
  /// Allocation is worth it if the entries of a segment and its syncs have these sizes on average.
  private static final int RECORD_BYTES_MIN = 1 << 10;

  private static final int SYNC_BYTES_MIN = 32 << 10;

  /// Whether allocation would have been better for a segment that is full.
  static boolean favoursAllocation(Segment full, int records, int syncs) {
    return records <= full.bytes() / RECORD_BYTES_MIN && syncs <= full.bytes() / SYNC_BYTES_MIN;
  }
}
