package io.raftctl.lab.page.explanation;

import io.raftctl.node.events.NodeState;
import io.raftctl.raft.EntryId;
import java.util.ArrayList;
import java.util.List;

/// The committed entries of a run, also those that only snapshots contain now. Nodes forget their
/// commit index when they restart, and their logs when they take snapshots. `basics.js` keeps the
/// same.
///
/// @param last the highest commit index so far
/// @param terms the first entry of each term; term 0 if no log with these entries was seen
record CommittedLog(long last, List<EntryId> terms) {
  static final CommittedLog EMPTY = new CommittedLog(0, List.of());

  /// The log after a node has reported its state.
  CommittedLog with(NodeState node) {
    if (node.log().commit() <= last) {
      return this;
    }
    long first =
        node.log().termStarts().isEmpty()
            ? node.log().commit() + 1
            : node.log().termStarts().getFirst().index();
    List<EntryId> known =
        new ArrayList<>(terms.stream().filter(start -> start.index() < first).toList());
    if (first > last + 1) {
      known.add(new EntryId(0, last + 1));
    }
    node.log().termStarts().stream()
        .filter(start -> start.index() <= node.log().commit())
        .forEach(known::add);
    return new CommittedLog(node.log().commit(), known);
  }

  /// Whether another entry was committed with the index of this one.
  boolean replaces(EntryId entry) {
    long term = termAt(entry.index());
    return entry.term() > 0 && term > 0 && term != entry.term();
  }

  boolean contains(EntryId entry) {
    return entry.term() > 0 && termAt(entry.index()) == entry.term();
  }

  /// The term of the committed entry; 0 if there is none, or if it was not seen.
  long termAt(long index) {
    long term = 0;
    for (EntryId start : terms) {
      term = start.index() <= index ? start.term() : term;
    }
    return index <= last ? term : 0;
  }
}
