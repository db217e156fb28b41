package io.raftctl.node.values;

/// Which value files a cleaning empties.
public enum Cleaning {
  /// The emptiest ones, until the files are at most twice as large as their values. So it copies
  /// less than it frees, and usually much less.
  SPARSE,

  /// All of which an eighth or more is unused, because the disk is nearly full.
  URGENT,

  /// All that have an unused byte.
  THOROUGH
}
