package io.raftctl.system;

/// Lets virtual threads take turns while they read files.
///
/// A virtual thread keeps its carrier during a read of a file, and there is only one carrier for
/// each CPU. Without this, a backup would delay all probes and transactions until its end.
public final class TimeSlices {
  private static final long SLICE_NANOS = 1_000_000;

  /// One free carrier is enough for the waiting threads, so all readers share this time.
  private static volatile long yieldedNanos = System.nanoTime();

  private TimeSlices() {}

  @SuppressWarnings(
      "ThreadPriorityCheck") // A virtual thread has no other way to leave its carrier.
  public static void yieldIfDue() {
    if (Thread.currentThread().isVirtual() && System.nanoTime() - yieldedNanos > SLICE_NANOS) {
      yieldedNanos = System.nanoTime();
      Thread.yield();
    }
  }
}
