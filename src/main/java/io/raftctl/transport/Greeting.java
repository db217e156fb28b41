package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.raft.Input;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import org.jspecify.annotations.Nullable;

/// A node's introduction to a peer, sent in both directions of each connection.
///
/// @param cluster the name of its cluster
/// @param address the address at which others reach it, as far as it knows
/// @param incarnation [NodeIncarnation#UNKNOWN] while it loads its data
/// @param formats the newest version of the shared formats that it understands
/// @param process a random number of its process, in which a copy of the node differs
/// @param identity null while it loads its data
public record Greeting(
    String cluster,
    NodeId id,
    @Nullable Address address,
    long incarnation,
    int formats,
    long process,
    @Nullable NodeIdentity identity,
    PeerProof proof) {

  public Greeting(
      String cluster,
      NodeId id,
      @Nullable Address address,
      long incarnation,
      int formats,
      long process,
      @Nullable NodeIdentity identity) {
    this(cluster, id, address, incarnation, formats, process, identity, PeerProof.NONE);
  }

  public Greeting withProof(PeerProof shown) {
    return new Greeting(cluster, id, address, incarnation, formats, process, identity, shown);
  }

  public boolean isStarting() {
    return incarnation == NodeIncarnation.UNKNOWN;
  }

  /// Whether the node's release is too old to run beside this one.
  public boolean isBelowFloor() {
    return formats < FormatVersion.FLOOR;
  }

  /// The input for a message of this node.
  public Input.Received with(Message message) {
    return new Input.Received(message, incarnation, formats, identity);
  }
}
