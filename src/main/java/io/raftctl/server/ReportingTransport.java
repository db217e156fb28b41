package io.raftctl.server;

import io.raftctl.node.events.NodeFeed;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Adds each message of the node to the node's events before it is sent.
record ReportingTransport(Transport network, NodeFeed feed) implements Transport {
  @Override
  public void send(List<Message> messages) {
    feed.sends(messages);
    network.send(messages);
  }

  @Override
  public @Nullable Executor socketThread() {
    return network.socketThread();
  }

  @Override
  public SortedMap<NodeId, Duration> roundTrips() {
    return network.roundTrips();
  }
}
