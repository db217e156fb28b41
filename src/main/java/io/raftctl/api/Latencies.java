package io.raftctl.api;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/// A histogram of times, for metrics. Any thread may add and read.
public final class Latencies {
  /// The limits of the buckets double from 125 µs to 16 s, so they include those of etcd. The last
  /// bucket has no limit.
  public static final int BUCKETS = 19;

  private static final long FIRST_NANOS = 125_000;

  private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
  private final AtomicLong sumNanos = new AtomicLong();

  public void add(long nanos) {
    int bucket = Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, nanos - 1) / FIRST_NANOS);
    counts.incrementAndGet(Math.min(bucket, BUCKETS - 1));
    sumNanos.addAndGet(nanos);
  }

  public static double limitSeconds(int bucket) {
    return bucket == BUCKETS - 1 ? Double.POSITIVE_INFINITY : (FIRST_NANOS << bucket) / 1e9;
  }

  /// The number of times above the limit of the bucket before, and up to its own.
  public long count(int bucket) {
    return counts.get(bucket);
  }

  public long count() {
    long sum = 0;
    for (int bucket = 0; bucket < BUCKETS; bucket++) {
      sum += count(bucket);
    }
    return sum;
  }

  public double sumSeconds() {
    return sumNanos.get() / 1e9;
  }
}
