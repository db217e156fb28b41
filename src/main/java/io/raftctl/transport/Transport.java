package io.raftctl.transport;

import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;

/// The interface to the network: sends messages to peers.
///
/// Messages may be lost, repeated and reordered, but never changed, and never delivered to a node
/// of another cluster. [#send] never waits: messages that do not fit into a peer's queue are
/// dropped.
public interface Transport {
  void send(List<Message> messages);

  /// Runs a short task once the calling thread has passed on all requests and messages that arrived
  /// together. On a thread that reads no sockets, the task runs at once.
  default void afterArrivals(Runnable task) {
    task.run();
  }

  /// The known round trip times by peer. The map is immutable: a change creates a new one.
  default SortedMap<NodeId, Duration> roundTrips() {
    return Collections.emptySortedMap();
  }
}
