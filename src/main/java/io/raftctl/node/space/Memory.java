package io.raftctl.node.space;

/// The memory in which a node keeps its state.
public interface Memory {
  /// The part in use. It can include garbage, except right after a measurement.
  int usedPermille();

  /// Tries to start a measurement, and returns whether it has started. Exact memory needs none.
  default boolean measure() {
    return false;
  }

  /// Whether a measurement is running.
  default boolean isMeasuring() {
    return false;
  }
}
