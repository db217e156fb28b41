package io.raftctl.service.admin;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.api.CommandSize;
import io.raftctl.api.status.NodeReport;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.ClientCredentials;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.exec.ExecMachine;
import io.raftctl.store.KeyValueStore;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// This node as a member of its cluster, with its name and addresses, for all protocols.
public final class LocalMember {
  /// @param members the addresses of all nodes of the cluster, this one included
  /// @param attributes the name and URLs of this node, as clients of etcd see them
  public record Names(
      String cluster,
      NodeId id,
      SortedMap<NodeId, Address> members,
      SortedMap<NodeId, Address> clientAddresses,
      Supplier<MemberAttributes> attributes) {}

  /// The node's connections to others.
  ///
  /// @param traffic has the round-trip times to the peers
  /// @param credentials with which this node sends requests to others
  /// @param conflicts see [NodeReport.Details]
  public record Links(
      FaultControl faults,
      MessageCounts traffic,
      ClientCredentials credentials,
      Supplier<List<String>> conflicts) {}

  private final Node node;
  private final Names names;
  private final Links links;
  private final @Nullable ExecMachine program;
  private final @Nullable KeyValueStore store;
  private final int commandBytesMax;

  /// @param program the program that is the state machine, or null for the built-in one
  /// @param store the built-in state machine, if it is the one of this node
  /// @param commandBytesMax the size of the largest command that this node accepts
  public LocalMember(
      Node node,
      Names names,
      Links links,
      @Nullable ExecMachine program,
      @Nullable KeyValueStore store,
      int commandBytesMax) {
    this.node = node;
    this.names = names;
    this.links = links;
    this.program = program;
    this.store = store;
    this.commandBytesMax = commandBytesMax;
  }

  public String cluster() {
    return names.cluster;
  }

  public NodeId id() {
    return names.id;
  }

  public SortedMap<NodeId, Address> members() {
    return names.members;
  }

  /// The addresses to which clients are sent. With `raftctl etcd`, they differ from [#members].
  public SortedMap<NodeId, Address> clientAddresses() {
    return names.clientAddresses;
  }

  public Node node() {
    return node;
  }

  public FaultControl faults() {
    return links.faults;
  }

  public MessageCounts traffic() {
    return links.traffic;
  }

  public @Nullable ExecMachine program() {
    return program;
  }

  public @Nullable KeyValueStore store() {
    return store;
  }

  public Supplier<MemberAttributes> attributes() {
    return names.attributes;
  }

  public ClientCredentials credentials() {
    return links.credentials;
  }

  /// A node without connections, such as a simulated one.
  public static LocalMember withoutPort(
      String cluster,
      SortedMap<NodeId, Address> members,
      Node node,
      @Nullable KeyValueStore store,
      Supplier<List<String>> conflicts) {
    NodeId id = node.status().id();
    FaultControl faults =
        new FaultControl(id, members.keySet(), false, new LinkFaults(id), null, null);
    return new LocalMember(
        node,
        new Names(cluster, id, members, members, () -> MemberAttributes.NONE),
        new Links(faults, new MessageCounts(), ClientCredentials.NONE, conflicts),
        null,
        store,
        CommandSize.DEFAULT_BYTES_MAX);
  }

  /// The address of a node, or null if it is unknown.
  public @Nullable Address addressOf(@Nullable NodeId member) {
    return member == null ? null : names.members.get(member);
  }

  /// The time since 1970 by which tokens and logins expire: the median of the nodes' clocks.
  public long clusterMillis() {
    return links
        .traffic
        .clocks()
        .medianMillis(
            Instant.EPOCH.plusNanos(node.clock().wallNanos()), node.clock().steadyNanos());
  }

  /// The status of this node.
  public NodeReport report() {
    NodeStatus status = node.status();
    SortedSet<NodeId> awaited = status.obstacles().awaitedTerms();
    MemberAttributes own = names.attributes.get();
    BlockedLinks cut = links.faults.blockedLinks();
    TreeMap<String, Long> roundTripMicros = new TreeMap<>();
    links
        .traffic
        .roundTrips()
        .shortest()
        .forEach((peer, time) -> roundTripMicros.put(peer.value(), time.toNanos() / 1_000));
    return status.report(
        cut.blocked(),
        new TreeSet<>(cut.blockedLinks()),
        new NodeReport.Details(
            new NodeReport.Names(
                names.cluster, String.valueOf(addressOf(names.id)), own.name(), own.clientUrls()),
            node.lifecycle().state().word(),
            new NodeReport.Storage(
                status.log().firstIndex(),
                status.log().snapshotIndex(),
                node.corruption(),
                status.obstacles().diskFull(),
                status.obstacles().memoryFull(),
                awaited == null ? null : texts(awaited)),
            program == null ? "" : program.health().text(),
            new NodeReport.Formats(
                (long) FormatVersion.NEWEST, texts(membersWithOldFormats(status))),
            new NodeReport.Links(
                cut.undropped(), links.traffic.droppedByFault().sum(), roundTripMicros),
            commandBytesMax,
            links.conflicts.get()));
  }

  /// The members that hold back the newest formats. A leader of 0.7.0 does not name those that are
  /// down, so its followers name the members that they cannot reach.
  private Collection<NodeId> membersWithOldFormats(NodeStatus status) {
    if (status.leads()
        || !node.hasCaughtUp()
        || status.members().formats() == FormatVersion.NEWEST) {
      return status.membersWithOldFormats();
    }
    return status.members().members().stream()
        .filter(member -> links.traffic.linkFailure(member) != null)
        .toList();
  }

  public static List<String> texts(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  /// The hosts of all nodes.
  public List<String> hosts() {
    return names.members.values().stream().map(Address::host).toList();
  }

  /// @throws RequestException if another node leads, or none
  public NodeStatus requireLeader() {
    NodeStatus now = node.status();
    if (!now.leads()) {
      throw RequestException.notLeader(now.leader(), names.clientAddresses);
    }
    return now;
  }

  /// @throws RequestException if there is no such node
  public Address requireAddress(NodeId member) {
    Address address = names.members.get(member);
    if (address == null) {
      throw RequestException.noNode(member.value(), names.members.keySet());
    }
    return address;
  }
}
