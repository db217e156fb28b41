package io.raftctl.lab.benchmark;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/// Outcomes and latencies of requests of one kind.
///
/// One thread writes; afterwards any may read.
public final class Samples {
  /// The precision of latencies in significant digits.
  private static final int DIGITS = 3;

  private static final long MICROS_MAX = TimeUnit.HOURS.toMicros(1);

  private final Histogram micros = new Histogram(MICROS_MAX, DIGITS);
  private long doneInTime;
  private long failed;
  private long unknown;
  private String reason = "";

  /// @param inTime whether the answer came before the end of the measured time
  void addDone(long nanos, boolean inTime) {
    micros.recordValue(Math.min(TimeUnit.NANOSECONDS.toMicros(nanos), MICROS_MAX));
    doneInTime += inTime ? 1 : 0;
  }

  void addFailed(String why) {
    reason = why;
    failed++;
  }

  void addUnknown(String why) {
    reason = why;
    unknown++;
  }

  void add(Samples other) {
    micros.add(other.micros);
    doneInTime += other.doneInTime;
    failed += other.failed;
    unknown += other.unknown;
    reason = reason.isEmpty() ? other.reason : reason;
  }

  /// Why one of the requests has failed or has an unknown outcome; empty if none has.
  public String reason() {
    return reason;
  }

  /// The number of successful requests in the measured time, for the throughput.
  public long done() {
    return doneInTime;
  }

  /// The number of requests that were not applied, or that the state machine refused.
  public long failed() {
    return failed;
  }

  /// The number of requests with an unknown outcome.
  public long unknown() {
    return unknown;
  }

  /// A percentile of the latencies, in milliseconds. It includes requests in flight at the end of
  /// the measured time.
  public double millis(double percentile) {
    return micros.getValueAtPercentile(percentile) / 1e3;
  }

  /// The number of recorded latencies.
  public long latencies() {
    return micros.getTotalCount();
  }

  public double perSecond(Duration measured) {
    return doneInTime / (measured.toNanos() / 1e9);
  }
}
