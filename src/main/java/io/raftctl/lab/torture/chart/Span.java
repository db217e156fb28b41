package io.raftctl.lab.torture.chart;

import java.time.Duration;

/// A time span, in nanoseconds of the run's clock.
public record Span(long begin, long end) {
  public Duration length() {
    return Duration.ofNanos(end - begin);
  }
}
