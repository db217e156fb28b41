package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/// Checks that no node shows an older state than it has shown before, also before a restart.
public final class ShownStates {
  private final String unit;
  private final SortedMap<NodeId, Long> newest = new TreeMap<>();

  /// @param unit the word for the number of a state, such as `revision`
  public ShownStates(String unit) {
    this.unit = unit;
  }

  /// The newest state that a client has got from a node.
  public long by(NodeId node) {
    return newest.getOrDefault(node, 0L);
  }

  /// A client has got a state that may be old.
  public void shows(NodeId node, long state) {
    newest.merge(node, state, Math::max);
  }

  /// A client has got the answer to a read.
  ///
  /// @param before [#by] when the read was sent
  public void answers(NodeId node, long before, long state) {
    Violation.unless(
        state >= before,
        "back in time: node %s shows %s %d after it has shown %d",
        node,
        unit,
        state,
        before);
    shows(node, state);
  }
}
