package io.raftctl.server.members;

import io.raftctl.api.Address;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.security.CertifiedName;
import io.raftctl.server.NodeSettings;
import io.raftctl.service.packets.PacketFilter;
import io.raftctl.transport.MemberAddresses;
import io.raftctl.transport.RefusalKind;
import io.raftctl.transport.grpc.ClusterCheck;
import io.raftctl.transport.grpc.GrpcTransport;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The addresses of the cluster's nodes: those of the settings at first, those of the log later
/// ([MemberAddresses]). The transport uses the same addresses.
///
/// A node that is missing here may be a member by log entries that this node lacks. It may be the
/// leader that will send them, or a candidate that needs this node's vote. Its messages are
/// therefore accepted. It cannot disturb the cluster, because no node votes for it while there is a
/// leader (PreVote, CheckQuorum). A leader knows all members, so it tells other nodes that they are
/// not members. All nodes refuse a removed node, and a member that came back without its disk.
public final class KnownMembers implements ClusterCheck {
  private final NodeId self;
  private final Node local;
  private final SortedMap<NodeId, Address> settings;
  private final SortedMap<NodeId, Address> members;

  /// Set once, by [#connect].
  private volatile @Nullable GrpcTransport transport;

  /// Whether another node has reached this one since this one started. A connection that failed
  /// because of TLS counts too.
  private volatile boolean reached;

  /// Whether this node has found out that its address differs from the settings.
  private volatile boolean relocated;

  /// The reported addresses of members for which this node knows another address. The log will have
  /// the new address later, unless this node is cut off.
  private final SortedMap<NodeId, Address> moved = new ConcurrentSkipListMap<>();

  /// The incarnation that each member last sent. This node may not yet have the log entry that says
  /// whether the member has this incarnation.
  private final SortedMap<NodeId, Long> reportedIncarnations = new ConcurrentSkipListMap<>();

  public KnownMembers(NodeSettings settings, Node local) {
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
    return members.getOrDefault(self, settings.getOrDefault(self, new Address("127.0.0.1", 0)));
  }

  boolean wasReached() {
    return reached;
  }

  /// Notes that a connection failed because its two sides do not agree about TLS or certificates.
  /// The other side is probably a node, so the address of this node is right.
  public void refusedConnection() {
    reached = true;
  }

  /// Replaces this node's address from the settings by the one at which others reach it.
  void moveTo(Address address) {
    members.put(self, address);
    relocated = true;
    if (transport != null) {
      transport.setAddress(address);
    }
  }

  boolean hasMoved() {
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

  public void connect(GrpcTransport connecting) {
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
      reportedIncarnations.forEach(
          (node, incarnation) -> {
            Address at = now.get(node);
            if (at != null && configuration.hasOtherIncarnation(node, incarnation)) {
              transport.addressReported(node, at);
            }
          });
    }
  }

  @Override
  public @Nullable Refusal refusal(
      NodeId node, long incarnation, @Nullable Address address, @Nullable CertifiedName caller) {
    if (caller != null && !isCertified(caller, node, address)) {
      return new Refusal(RefusalKind.OTHER, "its certificate is that of " + caller);
    }
    reached = true;
    NodeStatus status = local.status();
    // Only a committed entry excludes a node, because an uncommitted one may be removed from the
    // log.
    if (status.committedMembers().hasOtherIncarnation(node, incarnation)) {
      return new Refusal(RefusalKind.EXCLUDED, MembershipChange.refusalAfterLostDisk(node));
    }
    if (status.removed().contains(node)) {
      return new Refusal(RefusalKind.EXCLUDED, MembershipChange.refusalOfRemoved(node));
    }
    Address known = members.get(node);
    if (known != null || status.members().contains(node)) {
      // A node with another data directory than the member's must not receive the member's
      // messages.
      if (!status.members().hasOtherIncarnation(node, incarnation)) {
        reportedIncarnations.put(node, incarnation);
        answerAt(node, known, address);
      }
      return null;
    }
    if (status.leads() && status.members().removed().contains(node)) {
      return new Refusal(RefusalKind.OTHER, "node " + node + " is being removed");
    }
    if (status.leads()) {
      String why = "node " + node + " is not a member; add it with 'raftctl member add'";
      return new Refusal(RefusalKind.UNKNOWN_NODE, why);
    }
    if (address == null || transport == null) {
      return new Refusal(
          RefusalKind.OTHER, "node " + node + " is not a member as far as the receiver knows");
    }
    transport.connectTo(node, address);
    return null;
  }

  /// Whether the certificate is that of the node. A certificate without the name of a node or
  /// client must name the node's host: the one that is known here, or else the one in `stated`.
  private boolean isCertified(CertifiedName caller, NodeId node, @Nullable Address stated) {
    Address known = members.getOrDefault(node, stated);
    return caller.isNode(node.value(), known == null ? "" : known.host());
  }

  /// Handles a message from a member. If its address is not the known one, or none is known, it is
  /// answered at the address that it reports. A joining node answers the leader in this way until
  /// its own log has the leader's address. Without answers, the leader would treat the joining node
  /// as down.
  private void answerAt(NodeId member, @Nullable Address known, @Nullable Address reported) {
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

  /// Called when a member asks for its address to be entered in the log. This node uses the new
  /// address at once: otherwise the cluster may be unable to commit the entry.
  public void introduced(NodeId member, Address address) {
    if (!member.equals(self) && local.status().members().contains(member)) {
      answerAt(member, members.get(member), address);
    }
  }

  /// Connects to members that this node's log lacks, at the addresses that another member reports.
  /// This node may have to ask them for their terms ([io.raftctl.raft.ReportedTerms]).
  public void addressesReported(Map<NodeId, String> addresses) {
    if (transport != null) {
      addresses.forEach(
          (node, at) -> {
            if (!node.equals(self) && !members.containsKey(node)) {
              transport.connectTo(node, Address.parse(at));
            }
          });
    }
  }
}
