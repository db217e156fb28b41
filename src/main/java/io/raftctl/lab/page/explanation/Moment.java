package io.raftctl.lab.page.explanation;

import io.raftctl.node.events.MessageSummary.Range;
import io.raftctl.raft.NodeId;
import java.util.List;

/// An event with its sentence.
///
/// @param nodes the node that reports the event, and the receiver if the event is a sent message;
///   empty if no node reports it
public record Moment(long atMicros, List<NodeId> nodes, Sentence sentence) {
  /// Whether it concerns an entry with this index.
  public boolean concerns(long index) {
    Range entries = sentence.entries();
    return entries != null && entries.first() <= index && index <= entries.last();
  }
}
