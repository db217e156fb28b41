package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import org.jspecify.annotations.Nullable;

/// A node's introduction to a peer, sent in both directions of each connection.
///
/// @param cluster the name of its cluster
/// @param address the address at which others reach it, as far as it knows
/// @param incarnation [NodeIncarnation#UNKNOWN] while it loads its data
/// @param formats the newest version of the shared formats that it understands
/// @param process a random number of its process, in which a copy of the node differs; 0 from
///   releases before 0.6.0
/// @param identity null while it loads its data, and from releases before 0.6.0
public record Greeting(
    String cluster,
    NodeId id,
    @Nullable Address address,
    long incarnation,
    int formats,
    long process,
    @Nullable NodeIdentity identity) {

  public boolean isStarting() {
    return incarnation == NodeIncarnation.UNKNOWN;
  }

  /// The input for a message of this node.
  public Input.Received with(Message message) {
    return new Input.Received(message, incarnation, formats, identity);
  }
}
