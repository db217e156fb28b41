package io.raftctl.transport;

import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The interface to the network: sends messages to peers.
///
/// Messages may be lost, repeated and reordered, but never changed, and never delivered to a node
/// of another cluster. [#send] never waits: messages that do not fit into a peer's queue are
/// dropped.
public interface Transport {
  void send(List<Message> messages);

  /// The thread that serves the sockets, or null if there is none. It runs a task after it has
  /// passed on all requests and messages that arrived together.
  default @Nullable Executor socketThread() {
    return null;
  }

  /// The known round trip times by peer. The map is immutable: a change creates a new one.
  default SortedMap<NodeId, Duration> roundTrips() {
    return Collections.emptySortedMap();
  }
}
