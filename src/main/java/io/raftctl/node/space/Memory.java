package io.raftctl.node.space;

/// The memory in which a node keeps its state.
public interface Memory {
  /// The part in use at the last measurement, without garbage.
  int usedPermille();

  /// Requests a new measurement, which may come later.
  void measure();
}
