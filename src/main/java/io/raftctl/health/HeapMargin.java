package io.raftctl.health;

/// The rule for a full heap. A leader refuses writes by it, and a node reports it as a finding.
public final class HeapMargin {
  /// Writes stop when this part of the heap is in use. The rest is for entries in progress, for
  /// deletions, and for a restart.
  public static final int STOP_PERCENT = 66;

  /// Writes go on below this part, so that a node at the limit does not switch back and forth.
  public static final int RESUME_PERCENT = 60;

  private HeapMargin() {}

  /// The used bytes at which writes stop.
  public static long usedBytesMax(long heapBytes) {
    return heapBytes / 100 * STOP_PERCENT;
  }
}
