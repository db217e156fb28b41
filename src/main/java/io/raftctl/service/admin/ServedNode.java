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

/// The node with its name and addresses, for all protocols.
public final class ServedNode {
  private final String cluster;
  private final NodeId id;
  private final SortedMap<NodeId, Address> members;
  private final Node node;
  private final FaultControl faults;
  private final MessageCounts traffic;
  private final @Nullable ExecMachine program;
  private final @Nullable KeyValueStore store;
  private final Supplier<MemberAttributes> attributes;
  private final Supplier<List<String>> conflicts;
  private final ClientCredentials credentials;
  private final int commandBytesMax;

  /// @param members the addresses of all nodes of the cluster, this one included
  /// @param traffic has the round-trip times to the peers
  /// @param program the program that is the state machine, or null for the built-in one
  /// @param store the built-in state machine, if it is the one of this node
  /// @param attributes the name and URLs of this node, as clients of etcd see them
  /// @param conflicts see [NodeReport.Details]
  /// @param credentials with which this node sends requests to others
  /// @param commandBytesMax the size of the largest command that this node accepts
  public ServedNode(
      String cluster,
      NodeId id,
      SortedMap<NodeId, Address> members,
      Node node,
      FaultControl faults,
      MessageCounts traffic,
      @Nullable ExecMachine program,
      @Nullable KeyValueStore store,
      Supplier<MemberAttributes> attributes,
      ClientCredentials credentials,
      int commandBytesMax,
      Supplier<List<String>> conflicts) {
    this.cluster = cluster;
    this.id = id;
    this.members = members;
    this.node = node;
    this.faults = faults;
    this.traffic = traffic;
    this.program = program;
    this.store = store;
    this.attributes = attributes;
    this.credentials = credentials;
    this.conflicts = conflicts;
    this.commandBytesMax = commandBytesMax;
  }

  public String cluster() {
    return cluster;
  }

  public NodeId id() {
    return id;
  }

  public SortedMap<NodeId, Address> members() {
    return members;
  }

  public Node node() {
    return node;
  }

  public FaultControl faults() {
    return faults;
  }

  public MessageCounts traffic() {
    return traffic;
  }

  public @Nullable ExecMachine program() {
    return program;
  }

  public @Nullable KeyValueStore store() {
    return store;
  }

  public Supplier<MemberAttributes> attributes() {
    return attributes;
  }

  public ClientCredentials credentials() {
    return credentials;
  }

  /// A node without connections, such as a simulated one.
  public static ServedNode withoutPort(
      String cluster,
      SortedMap<NodeId, Address> members,
      Node node,
      @Nullable KeyValueStore store,
      Supplier<List<String>> conflicts) {
    NodeId id = node.status().id();
    FaultControl faults =
        new FaultControl(id, members.keySet(), false, new LinkFaults(id), null, null);
    return new ServedNode(
        cluster,
        id,
        members,
        node,
        faults,
        new MessageCounts(),
        null,
        store,
        () -> MemberAttributes.NONE,
        ClientCredentials.NONE,
        CommandSize.DEFAULT_BYTES_MAX,
        conflicts);
  }

  /// The address of a node, or null if it is unknown.
  public @Nullable Address addressOf(@Nullable NodeId member) {
    return member == null ? null : members.get(member);
  }

  /// The time since 1970 by which tokens and logins expire: the median of the nodes' clocks.
  public long clusterMillis() {
    return traffic
        .clocks()
        .medianMillis(
            Instant.EPOCH.plusNanos(node.clock().wallNanos()), node.clock().steadyNanos());
  }

  /// The status of this node.
  public NodeReport report() {
    NodeStatus status = node.status();
    SortedSet<NodeId> awaited = status.awaitedTerms();
    MemberAttributes own = attributes.get();
    BlockedLinks cut = faults.blockedLinks();
    TreeMap<String, Long> roundTripMicros = new TreeMap<>();
    traffic
        .roundTrips()
        .shortest()
        .forEach((peer, time) -> roundTripMicros.put(peer.value(), time.toNanos() / 1_000));
    return status.report(
        cut.blocked(),
        new TreeSet<>(cut.blockedLinks()),
        new NodeReport.Details(
            cluster,
            String.valueOf(addressOf(id)),
            node.lifecycle().state().word(),
            status.firstIndex(),
            status.snapshotIndex(),
            program == null ? "" : program.health().text(),
            node.corruption(),
            status.diskFull(),
            status.memoryFull(),
            awaited == null ? null : texts(awaited),
            texts(status.membersWithOldFormats()),
            (long) FormatVersion.NEWEST,
            cut.undropped(),
            traffic.droppedByFault().sum(),
            roundTripMicros,
            own.name(),
            own.clientUrls(),
            commandBytesMax,
            conflicts.get()));
  }

  public static List<String> texts(Collection<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).toList();
  }

  /// The hosts of all nodes.
  public List<String> hosts() {
    return members.values().stream().map(Address::host).toList();
  }

  /// @throws RequestException if another node leads, or none
  public NodeStatus requireLeader() {
    NodeStatus now = node.status();
    if (!now.leads()) {
      throw RequestException.notLeader(now.leader(), members);
    }
    return now;
  }

  /// @throws RequestException if there is no such node
  public Address requireAddress(NodeId member) {
    Address address = members.get(member);
    if (address == null) {
      throw RequestException.noNode(member.value(), members.keySet());
    }
    return address;
  }
}
