package io.raftctl.testing;

/// The length of tests that try many cases. The profile `long` sets `raftctl.long`.
public final class LongRuns {
  private static final boolean WANTED = Boolean.getBoolean("raftctl.long");

  private LongRuns() {}

  /// The number of repetitions of a test that tries many cases, such as seeds or power cuts.
  public static int count(int inEachBuild, int inLongRuns) {
    return WANTED ? inLongRuns : inEachBuild;
  }
}
