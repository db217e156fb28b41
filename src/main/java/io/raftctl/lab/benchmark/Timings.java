package io.raftctl.lab.benchmark;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/// Durations of a repeated measurement.
///
/// @param all at least one, in the order in which they were measured
public record Timings(List<Duration> all) {
  public Timings {
    all = List.copyOf(all);
    if (all.isEmpty()) {
      throw new IllegalArgumentException("no durations");
    }
  }

  /// The middle duration, or the mean of the two middle ones.
  public Duration median() {
    List<Duration> sorted = all.stream().sorted().toList();
    int middle = sorted.size() / 2;
    return sorted.size() % 2 == 1
        ? sorted.get(middle)
        : sorted.get(middle - 1).plus(sorted.get(middle)).dividedBy(2);
  }

  public Duration min() {
    return Collections.min(all);
  }

  public Duration max() {
    return Collections.max(all);
  }
}
