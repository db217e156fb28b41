package io.raftctl.service.peers;

import static io.raftctl.raft.kit.Shorthand.id;
import static io.raftctl.service.peers.PeeredNode.address;

import io.raftctl.api.Address;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Node 1 of three decides about its peers and about itself. In its own cluster, node `n` has the
/// incarnation `10 + n`.
abstract class PeeringFixture {
  static final Configuration EMPTY = Configuration.of(List.of(id(1), id(2), id(3)));
  static final Configuration OURS = founded(11, 12, 13);
  static final Configuration FOREIGN = founded(21, 22, 23);
  static final Address ELSEWHERE = new Address("elsewhere", 1);

  PeeredNode one = new PeeredNode("test", "1", List.of("2", "3"));
  Peering peering = one.peering;

  PeeringFixture() {
    runWith(OURS, 11, false);
  }

  static Configuration founded(long... incarnations) {
    SortedMap<NodeId, Long> records = new TreeMap<>();
    for (long incarnation : incarnations) {
      records.put(id(records.size() + 1), incarnation);
    }
    return EMPTY
        .recording(records)
        .withIdentity(ClusterIdentity.founded(0, EMPTY.voters(), records));
  }

  void runWith(Configuration log, long incarnation, boolean mayRejoin) {
    one.node.members = log;
    one.node.identity = greeting(1, incarnation, log, mayRejoin).identity();
    peering.begin(incarnation);
  }

  static Greeting greeting(int node, long incarnation, Configuration log, boolean mayRejoin) {
    NodeIdentity identity =
        new NodeIdentity(
            id(node),
            incarnation,
            log.identity(),
            log.incarnations(),
            log.rejoinsOf(id(node)),
            mayRejoin,
            false,
            log.openings());
    return new Greeting(
        "test",
        id(node),
        address(id(node)),
        incarnation,
        FormatVersion.NEWEST,
        incarnation,
        identity);
  }

  static Greeting member(int node) {
    return greeting(node, 10 + node, OURS, false);
  }

  static Greeting foreign(int node) {
    return greeting(node, 20 + node, FOREIGN, false);
  }

  static Greeting empty(int node) {
    return greeting(node, 30 + node, EMPTY, false);
  }

  /// Another process with the same directory.
  static Greeting copy(Greeting of, Address address) {
    return new Greeting(
        "test", of.id(), address, of.incarnation(), of.formats(), -of.process(), of.identity());
  }

  /// The same node with the release before the floor.
  static Greeting old(Greeting of) {
    int formats = FormatVersion.FLOOR - 1;
    return new Greeting(
        "test", of.id(), of.address(), of.incarnation(), formats, of.process(), of.identity());
  }

  @Nullable RefusalKind refusal(Greeting sender) {
    PeerRefusal refusal = peering.admission().refusal(sender, "1", null);
    return refusal == null ? null : refusal.kind();
  }

  void answers(Greeting peer) {
    peering.contacted(peer.id(), new PeerConnections.Response(address(peer.id()), peer, null));
  }

  void refuses(int node, @Nullable Greeting peer, RefusalKind kind) {
    peering.contacted(
        id(node),
        new PeerConnections.Response(address(id(node)), peer, new PeerRefusal(kind, "no")));
  }
}
