package io.raftctl.lab.page.explanation;

import io.raftctl.node.events.Event;
import io.raftctl.node.events.NodeState;
import io.raftctl.raft.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The nodes whose first known events came after the first leader, but not from their first start.
///
/// A node loses its events when it ends, so such a node may have run before. The script of the page
/// finds the same nodes (`late` in `basics.js`).
final class LateNodes {
  private LateNodes() {}

  /// @param recorded all events of a run, in the order of their times
  static Set<NodeId> in(List<Event> recorded) {
    Set<NodeId> known = new TreeSet<>();
    Set<NodeId> late = new TreeSet<>();
    boolean led = false;
    for (Event event : recorded) {
      NodeId node = event.node();
      NodeState now = event.now();
      if (node == null || now == null) {
        continue;
      }
      if (known.add(node) && led && (now.term() > 0 || !now.answers())) {
        late.add(node);
      }
      led |= now.election().leader() != null;
    }
    return late;
  }
}
