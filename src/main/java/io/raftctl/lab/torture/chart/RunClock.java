package io.raftctl.lab.torture.chart;

/// The monotonic clock of a run. Any thread may read it.
public final class RunClock {
  private final long startNanos = System.nanoTime();

  /// Nanoseconds since the run began.
  public long now() {
    return System.nanoTime() - startNanos;
  }
}
