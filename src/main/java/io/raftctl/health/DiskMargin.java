package io.raftctl.health;

/// The rule for a nearly full disk. A node frees space by it, and reports it as a finding.
public final class DiskMargin {
  /// The space for the log and for cleaning, however little data a node has.
  public static final long BASE_BYTES = 200 << 20;

  private static final int DATA_DIVISOR = 4;

  private DiskMargin() {}

  /// The free space below which a disk is nearly full.
  ///
  /// @param baseBytes [#BASE_BYTES], except for the tiny files of a simulated node
  /// @param dataBytes the size of the keys and their history
  /// @param snapshotBytes the size of the newest snapshot without its large values
  public static long freeBytesMin(long baseBytes, long dataBytes, long snapshotBytes) {
    return baseBytes + Math.max(dataBytes / DATA_DIVISOR, 2 * snapshotBytes);
  }
}
