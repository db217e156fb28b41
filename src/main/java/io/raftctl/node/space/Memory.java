package io.raftctl.node.space;

/// The memory in which a node keeps its state.
public interface Memory {
  /// Unlimited memory.
  Memory AMPLE =
      new Memory() {
        @Override
        public int usedPermille() {
          return 0;
        }

        @Override
        public void measure() {}
      };

  /// The part in use at the last measurement, without garbage.
  int usedPermille();

  /// Requests a new measurement, which may come later.
  void measure();
}
