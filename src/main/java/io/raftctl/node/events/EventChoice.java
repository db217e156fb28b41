package io.raftctl.node.events;

import io.raftctl.node.events.NodeState.Timeout;

/// Decides which states and entries of a node are reported. The thread of the node's loop calls
/// these methods before it creates an event.
public interface EventChoice {
  /// All events, as in a simulation.
  EventChoice ALL = new EventChoice() {};

  /// Whether to report a state in which only indexes have changed.
  default boolean takesIndexes(long nowMicros) {
    return true;
  }

  /// Whether to report a state in which at most the timeout and indexes have changed.
  ///
  /// @param reported the timeout in the last reported state
  default boolean takesTimeout(long nowMicros, Timeout reported) {
    return true;
  }

  /// Whether to report that the leader has appended this entry.
  default boolean takesEntry(long nowMicros, long index) {
    return true;
  }
}
