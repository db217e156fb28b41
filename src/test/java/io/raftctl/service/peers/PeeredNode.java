package io.raftctl.service.peers;

import io.raftctl.api.Address;
import io.raftctl.api.BlockedLinks;
import io.raftctl.lab.simulation.time.Schedule;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.server.EchoNode;
import io.raftctl.service.Background;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.Peers;
import io.raftctl.transport.Link;
import io.raftctl.transport.PeerConnections;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The [Peering] of an [EchoNode], with a clock that the test moves. Node `n` has the address
/// `node-n:1`. The connections only record their addresses.
public final class PeeredNode implements Background, PeerConnections, Peers {
  public final EchoNode node;
  public final Peering peering;
  public final Queue<String> log = new ConcurrentLinkedQueue<>();

  /// The last address that each peer's connection was given.
  final SortedMap<NodeId, Address> addresses = new ConcurrentSkipListMap<>();

  private final SortedMap<NodeId, Address> temporary = new ConcurrentSkipListMap<>();
  private final Schedule schedule = new Schedule();

  public PeeredNode(String cluster, String id, List<String> peers) {
    this(cluster, id, peers, false);
  }

  PeeredNode(String cluster, String id, List<String> peers, boolean bootstrapsWithMajority) {
    NodeId self = new NodeId(id);
    SortedMap<NodeId, Address> members = new TreeMap<>();
    Stream.concat(Stream.of(id), peers.stream())
        .map(NodeId::new)
        .forEach(it -> members.put(it, address(it)));
    node = new EchoNode(self);
    node.role = "follower";
    node.leader = null;
    node.members = Configuration.of(members.keySet());
    peering =
        new Peering(
            new PeerSettings(cluster, self, members, List.of(), false, bootstrapsWithMajority),
            node,
            1,
            this,
            log::add);
    peering.known().connect(this);
    peering.start(this, address(self));
  }

  static Address address(NodeId id) {
    return new Address("node-" + id, 1);
  }

  public void remove(NodeId voter) {
    TreeSet<NodeId> voters = new TreeSet<>(node.members.voters());
    voters.remove(voter);
    node.members =
        new MembershipChange(voters, new TreeSet<>(), new TreeSet<>(), new TreeMap<>())
            .from(node.members);
    peering.known().follow(node.members);
  }

  void passSeconds(int seconds) {
    long end = schedule.nowMicros() + seconds * 1_000_000L;
    while (schedule.runNext(end)) {
      // Each call runs one action.
    }
  }

  @Override
  public long nanos() {
    return 1_000 * schedule.nowMicros();
  }

  @Override
  public void after(Duration delay, Runnable action) {
    schedule.after(delay.toNanos() / 1_000, action);
  }

  @Override
  public void follow(Map<NodeId, Address> members) {
    addresses.putAll(members);
  }

  @Override
  public void addressReported(NodeId peer, Address address) {
    addresses.put(peer, address);
  }

  @Override
  public void connectTo(NodeId peer, Address address) {
    addresses.put(peer, address);
    keep(peer);
  }

  @Override
  public void keep(NodeId peer) {
    temporary.put(peer, addresses.get(peer));
  }

  @Override
  public SortedMap<NodeId, Address> temporaryPeers() {
    return temporary;
  }

  @Override
  public void probe(NodeId peer) {}

  @Override
  public CompletableFuture<StatusAnswer> status(NodeId peer) {
    return new CompletableFuture<>();
  }

  @Override
  public BlockedLinks changeLinks(NodeId peer, @Nullable Link link, boolean cuts) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<?> changeMembers(NodeId leader, MemberRequest change, long incarnation) {
    return new CompletableFuture<>();
  }

  @Override
  public CompletableFuture<?> introduce(Address member, Address own, long incarnation) {
    return new CompletableFuture<>();
  }
}
