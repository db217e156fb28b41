package io.raftctl.testing;

/// The size of tests that try many cases. `.ci/soak` sets `-Draftctl.depth=full`.
public final class Depth {
  public static final boolean IS_FULL = "full".equals(System.getProperty("raftctl.depth"));

  private Depth() {}

  /// A number of seeds, rounds, kills or megabytes.
  public static int count(int usual, int full) {
    return IS_FULL ? full : usual;
  }
}
