package io.raftctl.transport.grpc;

import io.grpc.Status;
import io.raftctl.api.Address;
import io.raftctl.health.LinkFailure;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.security.TlsIdentity;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.PeerProof;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import io.raftctl.transport.Transport;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Sends messages to peers over gRPC.
///
/// Each peer has two lanes, with a connection each. So small urgent messages (heartbeats, votes,
/// answers) never wait behind entries: not in a queue, a flow control window or a socket's buffer.
public final class GrpcTransport implements Transport, PeerConnections, AutoCloseable {
  private static final int COUNT_MAX = 4096;
  private static final long URGENT_BYTES_MAX = 1 << 20;
  private static final long BULK_BYTES_MAX = 16 << 20;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

  /// A peer without an answer for this time plus some round trips counts as gone.
  private static final Duration SILENCE_MAX = Duration.ofSeconds(2);

  private static final int SILENT_ROUND_TRIPS_MAX = 5;

  /// The longest time for which entries may wait on a slow link, if the peer answers on the other
  /// lane.
  private static final Duration BULK_SILENCE_MAX = Duration.ofSeconds(15);

  /// The largest number of nodes in [#temporaryPeers]. The oldest one is dropped first.
  private static final int TEMPORARY_PEERS_MAX = 16;

  /// The largest number of different refusals that are logged within ten seconds. Each peer may
  /// have its own.
  private static final int LOGGED_REFUSALS_MAX = 16;

  // The lanes share these fields.
  final Sender sender;
  final IoThread io;
  final LinkFaults faults;
  final MessageCounts traffic;
  final Consumer<String> log;
  final Observer observer;

  private final Consumer<List<Message>> sending;
  private final RateLimitedLog limitedLog;

  private final Set<NodeId> temporaryPeers = new LinkedHashSet<>(); // Guarded by this.
  private volatile SortedMap<NodeId, Lanes> peers =
      new TreeMap<>(); // The map is replaced, never changed.

  private volatile boolean closed;

  /// The identity that this node sends on each stream.
  ///
  /// @param greeting gives the current greeting
  /// @param proof gives the current proof for a peer
  /// @param identity null if this node sends plain text
  public record Sender(
      Supplier<Greeting> greeting,
      Function<NodeId, PeerProof> proof,
      @Nullable TlsIdentity identity) {}

  private record Lanes(Address address, PeerLane urgent, PeerLane bulk) {
    List<PeerLane> both() {
      return List.of(urgent, bulk);
    }

    void check(long nowNanos, Duration roundTrip) {
      Duration max = SILENCE_MAX.plus(roundTrip.multipliedBy(SILENT_ROUND_TRIPS_MAX));
      boolean gone = urgent.check(nowNanos, max.toNanos());
      bulk.check(nowNanos, (gone ? Duration.ZERO : BULK_SILENCE_MAX).toNanos());
    }
  }

  /// @param sending takes the messages of each [#send] before they are queued
  /// @param log takes a line when TLS fails or no node answers, at a limited rate, and when a
  ///   member is lost or back
  public GrpcTransport(
      Sender sender,
      IoThread io,
      LinkFaults faults,
      MessageCounts traffic,
      Consumer<List<Message>> sending,
      Consumer<String> log,
      Observer observer) {
    this.sender = sender;

    this.io = io;
    this.faults = faults;
    this.traffic = traffic;
    this.sending = sending;
    this.log = log;
    this.limitedLog = new RateLimitedLog(log, LOGGED_REFUSALS_MAX);
    this.observer = observer;

    io.schedule(CHECK_INTERVAL, this::check);
  }

  @Override
  public synchronized void follow(Map<NodeId, Address> members) {
    TreeMap<NodeId, Lanes> next = new TreeMap<>();
    temporaryPeers.removeAll(members.keySet());
    temporaryPeers.forEach(node -> next.put(node, Objects.requireNonNull(peers.get(node))));
    members.forEach((member, address) -> next.put(member, lanes(member, address)));
    next.remove(sender.greeting.get().id());
    become(next);
  }

  @Override
  public void addressReported(NodeId peer, Address address) {
    Lanes known = peers.get(peer);
    if (known != null) {
      known.both().forEach(lane -> lane.addressReported(address));
    }
  }

  @Override
  public void connectTo(NodeId node, Address address) {
    Lanes known = peers.get(node);
    if (known == null || !known.address.equals(address)) {
      addTemporaryPeer(node, address);
    }
  }

  @Override
  public synchronized void keep(NodeId peer) {
    Lanes known = peers.get(peer);
    if (known != null) {
      addTemporaryPeer(peer, known.address);
    }
  }

  @Override
  public void probe(NodeId peer) {
    Lanes known = peers.get(peer);
    io.execute(known == null ? () -> observer.contacted(peer, null) : known.urgent::probe);
  }

  @Override
  public synchronized SortedMap<NodeId, Address> temporaryPeers() {
    TreeMap<NodeId, Address> reached = new TreeMap<>();
    SortedMap<NodeId, Lanes> now = peers;
    temporaryPeers.forEach(
        node -> reached.put(node, Objects.requireNonNull(now.get(node)).address));
    return reached;
  }

  /// The lanes of all peers except [#temporaryPeers]. [#check] reopens lost connections only on
  /// these lanes.
  private synchronized List<Lanes> members() {
    TreeMap<NodeId, Lanes> members = new TreeMap<>(peers);
    members.keySet().removeAll(temporaryPeers);
    return List.copyOf(members.values());
  }

  private synchronized void addTemporaryPeer(NodeId node, Address address) {
    TreeMap<NodeId, Lanes> next = new TreeMap<>(peers);
    if (temporaryPeers.size() == TEMPORARY_PEERS_MAX && !temporaryPeers.contains(node)) {
      NodeId first = temporaryPeers.iterator().next();
      temporaryPeers.remove(first);
      next.remove(first);
    }
    temporaryPeers.add(node);
    next.put(node, lanes(node, address));
    become(next);
  }

  /// The existing lanes if the peer's address is the same, otherwise new ones.
  private Lanes lanes(NodeId peer, Address address) {
    Lanes known = peers.get(peer);
    return known != null && known.address.equals(address)
        ? known
        : new Lanes(
            address,
            new PeerLane(this, peer, address, new SendQueue(COUNT_MAX, URGENT_BYTES_MAX), true),
            new PeerLane(this, peer, address, new SendQueue(COUNT_MAX, BULK_BYTES_MAX), false));
  }

  private void become(SortedMap<NodeId, Lanes> next) {
    SortedMap<NodeId, Lanes> before = peers;
    peers = next;
    io.execute(() -> {
      before.forEach((peer, lanes) -> {
        if (!lanes.equals(next.get(peer))) {
          lanes.both().forEach(PeerLane::close);
        }
      });
      traffic.roundTrips().retain(next.keySet()); // Closed lanes measure no more.
      next.values().forEach(lanes -> lanes.urgent.connect());
    });
  }

  @Override
  public void send(List<Message> messages) {
    sending.accept(messages);
    Duration delay = faults.delay();
    if (delay.isZero()) {
      offer(messages);
    } else {
      // A message for a link that is cut now is lost, even if the link heals during the delay.
      Map<Boolean, List<Message>> isCut =
          messages.stream().collect(Collectors.partitioningBy(it -> faults.cutsTo(it.to())));
      offer(isCut.getOrDefault(true, List.of()));
      io.schedule(delay, () -> offer(isCut.getOrDefault(false, List.of())));
    }
  }

  private void offer(List<Message> messages) {
    for (Message message : messages) {
      Lanes lanes = peers.get(message.to());
      if (lanes != null) {
        (message.isBulk() ? lanes.bulk : lanes.urgent).offer(message);
      }
    }
  }

  @Override
  public Executor socketThread() {
    return io::execute;
  }

  @Override
  public SortedMap<NodeId, Duration> roundTrips() {
    return traffic.roundTrips().shortest();
  }

  private void check() {
    if (!closed) {
      long now = System.nanoTime();
      SortedMap<NodeId, Duration> roundTrips = roundTrips();
      peers.forEach(
          (peer, lanes) -> lanes.check(now, roundTrips.getOrDefault(peer, Duration.ZERO)));
      for (Lanes lanes : members()) {
        lanes.urgent.contact().check(now); // Only this lane is always connected.
        lanes.urgent.connect();
        lanes.urgent.wake(); // So each member soon learns this node's address.
      }
      io.schedule(CHECK_INTERVAL, this::check);
    }
  }

  /// Stops sending, and drops all queued messages.
  @Override
  public void close() {
    closed = true;
    io.execute(() -> peers.values().forEach(lanes -> lanes.both().forEach(PeerLane::close)));
  }

  /// Whether this node may introduce itself to a peer. It must know its incarnation before;
  /// otherwise it would look like a node that has lost its disk.
  boolean mayIntroduceItself(NodeId peer) {
    return !sender.greeting.get().isStarting() && !faults.cutsTo(peer);
  }

  PeerBatch.Builder batchTo(NodeId peer) {
    Greeting own = sender.greeting.get();
    return PeerBatch.newBuilder()
        .setCluster(own.cluster())
        .setFrom(own.id().value())
        .setTo(peer.value());
  }

  /// @param greeting that of the refusing node, if it has sent one
  void refused(NodeId peer, Address address, @Nullable Greeting greeting, Throwable refusal) {
    String reason = NodeRefusal.reason(Status.fromThrowable(refusal));
    if (greeting == null && NodeRefusal.code(refusal).equals(PeerService.REFUSED)) {
      observer.contacted(peer, Response.withoutGreeting(address));
      return;
    }
    if (NodeRefusal.is(refusal)) {
      RefusalKind kind = NodeRefusal.kind(refusal);
      var cause =
          reason.startsWith(PeerRefusal.OTHER_CERTIFICATE)
              ? LinkFailure.Cause.CERTIFICATE
              : LinkFailure.Cause.IDENTITY;
      traffic.linkFailed(peer, new LinkFailure(cause, reason));
      observer.contacted(peer, new Response(address, greeting, new PeerRefusal(kind, reason)));
      return;
    }
    String behaviour =
        TlsRefusal.is(refusal)
            ? TlsRefusal.describe(refusal, sender.identity)
            : "does not answer as a node does: " + reason;
    var cause = TlsRefusal.is(refusal) ? LinkFailure.Cause.TLS : LinkFailure.Cause.OTHER_SERVER;
    traffic.linkFailed(peer, new LinkFailure(cause, "it " + behaviour));
    limitedLog.log("node %s at %s %s".formatted(peer, address, behaviour));
    observer.contacted(peer, null);
  }
}
