package io.raftctl.lab.simulation.world;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The connections of a simulated node to its peers, from a start to the next crash.
///
/// Messages travel over the [SimulatedNetwork]. The exchange of greetings takes no time: it happens
/// at intervals, on request, and when one of the two nodes starts, ends or changes its identity.
final class SimulatedConnections implements PeerConnections {
  private static final class Connection {
    private final Address known;
    private boolean isTemporary;

    /// The address that the peer has sent.
    private Address reported;

    /// The one of the two addresses that is in use.
    private Address current;

    private boolean isProbing;

    /// The run that gave the last answer; null if there was none.
    private @Nullable NodeRun answering;

    Connection(Address known) {
      this.known = known;
      this.reported = known;
      this.current = known;
    }
  }

  private final SimulatedNode node;
  private final NodeRun run;
  private final World world;
  private final SortedMap<NodeId, Connection> connections = new TreeMap<>();

  SimulatedConnections(SimulatedNode node, NodeRun run) {
    this.node = node;
    this.run = run;
    this.world = node.world();
  }

  @Override
  public void follow(Map<NodeId, Address> members) {
    connections
        .entrySet()
        .removeIf(it -> !it.getValue().isTemporary && !members.containsKey(it.getKey()));
    members.forEach((member, address) -> {
      if (!member.equals(node.id())) {
        open(member, address).isTemporary = false;
      }
    });
  }

  private Connection open(NodeId peer, Address address) {
    Connection connection = connections.get(peer);
    if (connection == null || !connection.known.equals(address)) {
      connection = new Connection(address);
      connections.put(peer, connection);
      probe(peer);
    }
    return connection;
  }

  @Override
  public void addressReported(NodeId peer, Address address) {
    Connection connection = connections.get(peer);
    if (connection != null && !connection.reported.equals(address)) {
      connection.reported = address;
      probe(peer);
    }
  }

  @Override
  public void connectTo(NodeId peer, Address address) {
    open(peer, address).isTemporary = true;
  }

  @Override
  public void keep(NodeId peer) {
    Connection connection = connections.get(peer);
    if (connection != null) {
      connection.isTemporary = true;
    }
  }

  @Override
  public SortedMap<NodeId, Address> temporaryPeers() {
    SortedMap<NodeId, Address> peers = new TreeMap<>();
    connections.forEach((peer, connection) -> {
      if (connection.isTemporary) {
        peers.put(peer, connection.known);
      }
    });
    return peers;
  }

  @Override
  public void probe(NodeId peer) {
    Connection connection = connections.get(peer);
    if (connection != null && !connection.isProbing) {
      connection.isProbing = true;
      run.plan(0, () -> contact(peer));
    }
  }

  private void contact(NodeId peer) {
    Connection connection = connections.get(peer);
    if (connection == null) {
      return;
    }
    connection.isProbing = false;
    Response response = greet(peer, connection, connection.known);
    if ((response == null || response.refusal() != null)
        && !connection.reported.equals(connection.known)) {
      response = greet(peer, connection, connection.reported);
    }
    run.peering().contacted(peer, response);
  }

  /// @return null if no answer arrives
  private @Nullable Response greet(NodeId peer, Connection connection, Address address) {
    connection.current = address;
    connection.answering = null;
    SimulatedNode machine = world.route(node, address);
    NodeRun there =
        machine == null || machine.pausedUntilMicros() > world.nowMicros() ? null : machine.run();
    if (there == null || world.network().cutFrom(node.id()).contains(peer)) {
      return null;
    }
    PeerRefusal refusal = there.refusal(node, run.greetingTo(peer), peer);
    if (!world.network().areLinked(node.id(), peer)) {
      return null;
    }
    connection.answering = there;
    boolean isRefused = refusal != null && refusal.kind() != RefusalKind.UNDECIDED;
    return new Response(address, there.answerTo(node.id()), isRefused ? refusal : null);
  }

  /// Whether the current run of this machine gave the last answer under its id.
  boolean isAnsweredBy(SimulatedNode peer) {
    Connection connection = connections.get(peer.id());
    return connection != null
        && connection.answering != null
        && peer.isCurrent(connection.answering);
  }

  /// The address for messages to a peer; null without a connection.
  @Nullable Address of(NodeId peer) {
    Connection connection = connections.get(peer);
    return connection == null ? null : connection.current;
  }

  /// Greets all peers, and measures the distances to them.
  void greetAll() {
    connections.forEach((peer, connection) -> {
      probe(peer);
      world.measure(node, peer, connection.current);
    });
  }
}
