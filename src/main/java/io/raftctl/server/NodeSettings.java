package io.raftctl.server;

import io.raftctl.api.Address;
import io.raftctl.api.ClusterException;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.RaftConfig;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.security.TlsIdentity;
import io.raftctl.server.etcd.EtcdSettings;
import io.raftctl.service.admin.ReservedIds;
import io.raftctl.service.peers.PeerSettings;
import io.raftctl.transport.Expulsion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The settings with which a node starts.
///
/// @param cluster the cluster's id: 1 to 64 letters, digits, `.`, `_` or `-`
/// @param id the id of this node
/// @param data the data directory; it is created if it does not exist
/// @param snapshotBytes the bytes of log after which a snapshot is taken
/// @param readyFile a file that is written once the node serves, or null
/// @param etcd the settings for clients of etcd
/// @param rejoins whether the node may return under its id after it has lost its data directory, or
///   was rolled back
/// @param bootstrapsWithMajority see [PeerSettings]
public record NodeSettings(
    String cluster,
    NodeId id,
    Network network,
    Timing timing,
    Experiments experiments,
    Path data,
    long snapshotBytes,
    @Nullable Path readyFile,
    EtcdSettings etcd,
    boolean rejoins,
    boolean bootstrapsWithMajority) {
  private static final int TICKS_IN_A_HEARTBEAT = 5;

  /// A follower must get a heartbeat, and a candidate its votes, before the next election begins.
  private static final int DELAYS_IN_AN_ELECTION_MIN = 10;

  private static final Duration TIMEOUT_MAX = Duration.ofMinutes(10);

  /// @param listen the address for clients and peers; port 0 takes any free port
  /// @param http the address for operators
  /// @param peers the addresses of the cluster's nodes; this node may be missing
  /// @param join members of a running cluster that this node joins; empty if `peers` lists the
  ///   first members. If the node joins, `peers` has at most this node, with the address at which
  ///   others reach it
  /// @param tls the use of TLS; null for none
  public record Network(
      Address listen,
      Address http,
      SortedMap<NodeId, Address> peers,
      List<Address> join,
      @Nullable NodeTls tls) {
    public Network {
      join = List.copyOf(join);
      peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    }
  }

  /// @param electionTimeout the shortest time without a leader after which the node campaigns
  /// @param heartbeat the time between a leader's heartbeats. Each heartbeat wakes every node,
  ///   which is most of the cost of an idle cluster
  /// @param messageDelay the time for which each message of a peer is held back, so that people can
  ///   follow it; zero for none
  public record Timing(Duration electionTimeout, Duration heartbeat, Duration messageDelay) {}

  /// The settings for teaching and testing.
  ///
  /// @param paper whether the node runs without PreVote and CheckQuorum, like the nodes of the
  ///   paper
  /// @param faults whether clients may inject faults into links, the disk and the clock
  /// @param packets whether a block also drops network packets
  public record Experiments(boolean paper, boolean faults, boolean packets) {}

  /// Whether this node joins a running cluster. Then only the log of the cluster makes it a member.
  boolean joins() {
    return !network.join.isEmpty();
  }

  /// The addresses of all nodes in these settings, including this node.
  public SortedMap<NodeId, Address> members() {
    TreeMap<NodeId, Address> members = new TreeMap<>(network.peers);
    members.putIfAbsent(id, network.listen);
    return members;
  }

  /// Nodes with and without `--paper` refuse each other, because the lease of a leader holds only
  /// if its followers ignore candidates meanwhile.
  PeerSettings ofPeers() {
    return new PeerSettings(
        experiments.paper ? cluster + " --paper" : cluster,
        id,
        members(),
        network.join,
        etcd.isOfEtcdCommand(),
        bootstrapsWithMajority);
  }

  /// The settings with which this node returns to its former cluster; null if the operator has to
  /// name that cluster.
  public @Nullable NodeSettings returningTo(Expulsion.FormerCluster former) {
    PeerSettings found = ofPeers().returningTo(former);
    return found == null
        ? null
        : new NodeSettings(
            experiments.paper ? cluster : found.cluster(),
            id,
            new Network(network.listen, network.http, network.peers, found.join(), network.tls),
            timing,
            experiments,
            data,
            snapshotBytes,
            readyFile,
            etcd,
            rejoins,
            bootstrapsWithMajority);
  }

  /// The unit of the core's time. It is fine enough to spread elections, and coarse enough to cost
  /// little.
  Duration tick() {
    return timing.heartbeat.dividedBy(TICKS_IN_A_HEARTBEAT);
  }

  /// @param incarnation the incarnation of the data directory
  RaftConfig raft(long incarnation, RaftConfig.@Nullable Restored restored) {
    int electionTicks = Math.toIntExact(timing.electionTimeout.dividedBy(tick()));
    return new RaftConfig(
        id,
        incarnation,
        joins() ? List.of() : List.copyOf(members().keySet()),
        electionTicks,
        TICKS_IN_A_HEARTBEAT,
        experiments.paper ? RaftConfig.Features.PAPER : RaftConfig.Features.DEFAULT,
        limits(Runtime.getRuntime().maxMemory()),
        FormatVersion.NEWEST,
        restored,
        rejoins);
  }

  /// The default limits, or smaller ones if the heap is small, so that most of it is left for data.
  static RaftConfig.Limits limits(long heapBytes) {
    RaftConfig.Limits limits = RaftConfig.Limits.DEFAULT;
    return new RaftConfig.Limits(
        limits.messageBytesMax(),
        limits.inflightBytesMax(),
        Math.min(limits.uncommittedBytesMax(), heapBytes / 8),
        Math.min(limits.cacheBytesMax(), heapBytes / 32));
  }

  /// Refuses wrong settings before anything is touched.
  void check() {
    require(
        cluster.matches("[A-Za-z0-9._-]{1,64}"),
        "'" + cluster + "' is not a cluster id",
        "use 1 to 64 letters, digits, '.', '_' or '-'");
    checkTimes();
    require(
        experiments.faults || !experiments.packets,
        "--packets needs --faults",
        "add --faults, or leave out --packets");
    require(
        !experiments.packets || network.http.port() != 0,
        "--packets needs a fixed port for operators",
        "give --http a port other than 0");
    for (NodeId member : members().keySet()) {
      if (ReservedIds.contain(member)) {
        throw new ClusterException(ReservedIds.refusal(member));
      }
    }
    require(
        !joins() || network.peers.keySet().stream().allMatch(id::equals),
        "a node that joins learns its peers from the cluster",
        "give --join or --peers, not both");
    checkPeers();
  }

  private static void require(boolean holds, String message, String hint) {
    if (!holds) {
      throw ClusterException.usage(message, hint);
    }
  }

  private void checkTimes() {
    long beat = timing.heartbeat.toMillis();
    String election =
        "--election-timeout (" + timing.electionTimeout.toMillis() + "ms) must be at least ";
    require(
        beat >= TICKS_IN_A_HEARTBEAT, "--heartbeat must be at least 5ms, not " + beat + "ms", "");
    require(
        timing.electionTimeout.compareTo(timing.heartbeat.multipliedBy(2)) >= 0,
        election + "twice --heartbeat (" + beat + "ms)",
        "");
    require(
        timing.electionTimeout.compareTo(TIMEOUT_MAX) <= 0,
        "--election-timeout may be at most 10m, not " + timing.electionTimeout.toSeconds() + "s",
        "");
    require(
        timing.electionTimeout.compareTo(
                timing.messageDelay.multipliedBy(DELAYS_IN_AN_ELECTION_MIN))
            >= 0,
        election
            + DELAYS_IN_AN_ELECTION_MIN
            + " times --message-delay ("
            + timing.messageDelay.toMillis()
            + "ms)",
        "");
  }

  private void checkPeers() {
    network.peers.forEach((peer, address) -> {
      require(
          address.port() != 0 || peer.equals(id),
          "peer " + peer + " has port 0",
          "name the port on which it listens");
      NodeId other = owner(network.peers.headMap(peer), address);
      require(
          other == null || address.port() == 0,
          "nodes " + other + " and " + peer + " cannot both have the address " + address,
          "check --peers");
    });
    // `--peers` may leave out this node. But if it lists an odd number of nodes, at least three, it
    // is probably complete, and `--id` is wrong.
    require(
        network.peers.size() < 3 || network.peers.size() % 2 == 0 || network.peers.containsKey(id),
        "node " + id + " is not among the peers " + network.peers.keySet(),
        "correct --id, or add " + id + "=HOST:PORT to --peers");
    NodeId owner = owner(network.peers, network.listen);
    require(
        owner == null || owner.equals(id),
        "--peers gives " + network.listen + " to node " + owner + ", but --id is " + id,
        "check --id, --listen and --peers");
    require(
        network.listen.port() == 0 || !network.listen.isSameAs(network.http),
        "--listen and --http are both " + network.listen,
        "use two different ports");
  }

  /// The node with this address, or null.
  private static @Nullable NodeId owner(SortedMap<NodeId, Address> nodes, Address address) {
    for (Map.Entry<NodeId, Address> node : nodes.entrySet()) {
      if (node.getValue().isSameAs(address)) {
        return node.getKey();
      }
    }
    return null;
  }

  /// The certificate that the node shows to other nodes; null if it sends plain text.
  @Nullable TlsIdentity outgoing() {
    return network.tls == null || network.tls.mode() == NodeTls.Mode.ACCEPT
        ? null
        : network.tls.outgoing();
  }
}
