package io.raftctl.transport;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The connections that a node opens to its peers. No method waits.
public interface PeerConnections {
  /// The answer of the process at a peer's address, which need not be that peer.
  ///
  /// @param greeting null if it has sent none
  /// @param refusal null if it takes this node's messages
  record Response(Address address, @Nullable Greeting greeting, @Nullable PeerRefusal refusal) {
    /// The answer of a node that has read a batch, and has not greeted. Only old releases do that.
    public static Response withoutGreeting(Address address) {
      return new Response(address, null, null);
    }

    public boolean isBelowFloor() {
      return greeting == null ? refusal == null : greeting.isBelowFloor();
    }
  }

  /// Learns what happens on the connections.
  @FunctionalInterface
  interface Observer {
    /// @param response null if the peer cannot be reached
    void contacted(NodeId peer, @Nullable Response response);
  }

  /// Sets the members. Connects to each new one at once, so that the first election need not wait.
  ///
  /// @param members the members and their addresses; this node itself is ignored
  void follow(Map<NodeId, Address> members);

  /// Takes the address that a peer has sent. It is tried as well, if the peer cannot be reached at
  /// the known address.
  void addressReported(NodeId peer, Address address);

  /// Connects to a node that the last call of [#follow] did not contain. The node may become a
  /// member, or it is a member whose address was unknown.
  void connectTo(NodeId node, Address address);

  /// Keeps the connections to a peer, even if the next call of [#follow] does not contain it.
  void keep(NodeId peer);

  /// The nodes that [#connectTo] or [#keep] has added and [#follow] has not, with their addresses.
  SortedMap<NodeId, Address> temporaryPeers();

  /// Contacts a peer soon, even without a message for it. The [Observer] gets the result.
  void probe(NodeId peer);
}
