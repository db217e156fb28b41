package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.node.Node;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.service.packets.PacketFilter;
import io.raftctl.transport.MemberAddresses;
import io.raftctl.transport.PeerConnections;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The addresses of the cluster's nodes: those of the settings at first, those of the log later
/// ([MemberAddresses]). The transport uses the same addresses.
public final class KnownMembers {
  private final NodeId self;
  private final Node local;
  private final SortedMap<NodeId, Address> settings;
  private final SortedMap<NodeId, Address> members;

  /// Set once, by [#connect].
  private volatile @Nullable PeerConnections transport;

  /// Whether another node has reached this one since this one started. A connection that failed
  /// because of TLS counts too.
  private volatile boolean reached;

  /// Whether this node has found out that its address differs from the settings.
  private volatile boolean relocated;

  /// The reported addresses of members for which this node knows another address. The log will have
  /// the new address later, unless this node is cut off.
  private final SortedMap<NodeId, Address> moved = new ConcurrentSkipListMap<>();

  KnownMembers(PeerSettings settings, Node local) {
    this.self = settings.id();
    this.local = local;
    this.settings = settings.members();
    this.members = new ConcurrentSkipListMap<>(this.settings);
  }

  /// The addresses of the members, this node included. The returned map shows later changes.
  public SortedMap<NodeId, Address> members() {
    return members;
  }

  /// Sets the address on which this node listens. Others reach it there unless the settings name
  /// another address.
  public void listening(Address address) {
    Address advertised = members.get(self);
    if (advertised == null || advertised.port() == 0) {
      members.put(self, address);
    }
  }

  /// The address at which others reach this node.
  public Address own() {
    Address known = members.get(self);
    return known != null ? known : settings.getOrDefault(self, new Address("127.0.0.1", 0));
  }

  boolean wasReached() {
    return reached;
  }

  /// Notes that a node has connected, so the address of this node is right. A connection that
  /// failed because of TLS counts too, because the other side is probably a node.
  public void noteReached() {
    reached = true;
  }

  /// Replaces this node's address from the settings by the one at which others reach it.
  void moveTo(Address address) {
    members.put(self, address);
    relocated = true;
  }

  public boolean hasMoved() {
    return relocated;
  }

  /// The nodes with which packets may be exchanged, including nodes that are not members.
  public List<PacketFilter.Peer> links() {
    List<PacketFilter.Peer> links = new ArrayList<>();
    members.forEach((member, at) -> links.add(new PacketFilter.Peer(member, at, true)));
    moved.forEach((member, at) -> links.add(new PacketFilter.Peer(member, at, false)));
    if (transport != null) {
      transport
          .temporaryPeers()
          .forEach((node, at) -> links.add(new PacketFilter.Peer(node, at, false)));
    }
    links.removeIf(link -> link.id().equals(self));
    return links;
  }

  public void connect(PeerConnections connecting) {
    transport = connecting;
    connecting.follow(members);
  }

  /// Takes the members from the log. Called by the node's thread.
  public void follow(Configuration configuration) {
    SortedMap<NodeId, Address> now = MemberAddresses.of(configuration, settings);
    now.put(self, own());
    members.putAll(now);
    members.keySet().retainAll(now.keySet());
    moved.clear(); // Members that have moved report it again.
    if (transport != null) {
      NodeId leader = local.status().leader();
      if (leader != null && !now.containsKey(leader)) {
        transport.keep(leader); // It needs this node's acceptance to commit its own removal.
      }
      transport.follow(now);
    }
  }

  /// Connects to the members of an earlier configuration that the newest one lacks. Called by the
  /// node's thread.
  public void connectToFormer(Configuration earlier) {
    MemberAddresses.of(earlier, settings)
        .forEach((node, address) -> {
          if (transport != null && !members.containsKey(node)) {
            transport.connectTo(node, address);
          }
        });
  }

  /// The nodes to which there are connections.
  SortedSet<NodeId> connected() {
    SortedSet<NodeId> nodes = new TreeSet<>(members.keySet());
    if (transport != null) {
      nodes.addAll(transport.temporaryPeers().keySet());
    }
    nodes.remove(self);
    return nodes;
  }

  /// See [PeerConnections#probe].
  void probe(NodeId peer) {
    if (transport != null) {
      transport.probe(peer);
    }
  }

  /// Handles a message from a node. If its address is not the known one, or none is known, it is
  /// answered at the address that it reports. A joining node answers the leader in this way until
  /// its own log has the leader's address. Without answers, the leader would treat the joining node
  /// as down.
  void answerAt(NodeId member, @Nullable Address reported) {
    Address known = members.get(member);
    // This runs for each message, and isAnyHost() is slow for host names.
    if (reported == null
        || transport == null
        || (!reported.equals(known) && reported.isAnyHost())) {
      return;
    }
    if (known == null) {
      transport.connectTo(member, reported);
      return;
    }
    if (!known.equals(reported)) {
      moved.put(member, reported);
    }
    transport.addressReported(member, reported);
  }

  /// Connects to members that this node's log lacks, at the addresses that another member reports.
  /// This node may have to ask them for their terms ([io.raftctl.raft.ReportedTerms]).
  void addressesReported(Map<NodeId, String> addresses) {
    if (transport != null) {
      addresses.forEach((node, at) -> {
        if (!node.equals(self) && !members.containsKey(node)) {
          transport.connectTo(node, Address.parse(at));
        }
      });
    }
  }
}
