package io.raftctl.lab.benchmark;

import java.util.List;
import java.util.function.ToDoubleFunction;

/// The median of some figures, with the lowest and the highest one. The median of an even number of
/// figures is the mean of the two middle ones.
public record Spread(double median, double min, double max) {
  /// @param runs at least one
  public static <T> Spread of(List<T> runs, ToDoubleFunction<T> figure) {
    if (runs.isEmpty()) {
      throw new IllegalArgumentException("no runs");
    }
    double[] sorted = runs.stream().mapToDouble(figure).sorted().toArray();
    double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    return new Spread(median, sorted[0], sorted[sorted.length - 1]);
  }
}
