package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.AppendEntries;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.LogEntry;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Proxy;
import io.raftctl.transport.Link;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Messages between nodes over real sockets.
class PeerDeliveryTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final NodeId THREE = new NodeId("3");

  private final List<AutoCloseable> open = new ArrayList<>();
  private final AtomicLong round = new AtomicLong();

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable closeable : open.reversed()) {
      closeable.close();
    }
  }

  private WiredNode node(String id, int port) throws Exception {
    WiredNode node = new WiredNode("test", id, port, "1", "2", "3");
    open.add(node);
    return node;
  }

  /// Nodes 1 and 2, connected.
  private List<WiredNode> pair() throws Exception {
    WiredNode one = node("1", 0);
    WiredNode two = node("2", 0);
    Map<NodeId, Address> addresses = Map.of(ONE, one.address(), TWO, two.address());
    one.connect(addresses);
    two.connect(addresses);
    return List.of(one, two);
  }

  private Message.Heartbeat heartbeat(NodeId from, NodeId to) {
    return new Message.Heartbeat(from, to, 1, round.incrementAndGet(), 0);
  }

  private static Message.AppendEntries append(NodeId from, NodeId to, int bytes) {
    Entry entry = new Entry(new EntryId(1, 1), Entry.Kind.COMMAND, new byte[bytes]);
    return new Message.AppendEntries(from, to, 1, EntryId.NONE, List.of(entry), 0);
  }

  /// Sends heartbeats until one that was sent after the call arrives.
  private void awaitArrival(WiredNode from, WiredNode to) {
    awaitArrival(from, to, Duration.ofSeconds(30));
  }

  private void awaitArrival(WiredNode from, WiredNode to, Duration atMost) {
    long before = round.get();
    Await.until(
        "a heartbeat from " + from.id + " arrives at " + to.id,
        atMost,
        () -> {
          from.send(heartbeat(from.id, to.id));
          return to.received.stream()
              .anyMatch(it -> it instanceof Message.Heartbeat beat && beat.round() > before);
        });
  }

  /// Waits until no message is on the way, because a following block would count it as dropped.
  private void awaitAllArrived(WiredNode from, WiredNode to) {
    awaitArrival(from, to);
    Message last = heartbeat(from.id, to.id);
    from.send(last);
    Await.until("the last heartbeat arrives", () -> to.received.contains(last));
  }

  @Test
  void messagesArriveBothWays() throws Exception {
    List<WiredNode> pair = pair();
    Message vote = new Message.RequestVote(ONE, TWO, 4, new EntryId(3, 8), false, 1);
    Message reply = new Message.VoteReply(TWO, ONE, 4, true);

    pair.get(0).send(vote);
    pair.get(1).send(reply);

    Await.until("the vote arrives", () -> pair.get(1).received.contains(vote));
    Await.until("the reply arrives", () -> pair.get(0).received.contains(reply));
  }

  @Test
  void delayedMessagesKeepTheirOrder() throws Exception {
    Duration delay = Duration.ofMillis(100);
    WiredNode one = node("1", 0);
    WiredNode two = new WiredNode("test", "2", 0, delay, "1", "2");
    open.add(two);
    one.connect(Map.of(TWO, two.address()));
    List<Message> sent = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      Message next = heartbeat(ONE, TWO);
      sent.add(next);
      one.send(next);
    }

    Await.until("all arrive", () -> two.received.size() == sent.size());
    assertThat(two.received).containsExactlyElementsOf(sent);
    Await.until("a round trip is measured", () -> one.transport.roundTrips().containsKey(TWO));
    assertThat(one.transport.roundTrips().get(TWO)).isGreaterThanOrEqualTo(delay.multipliedBy(2));
  }

  @Test
  void largestEntryIsDelivered() throws Exception {
    List<WiredNode> pair = pair();
    for (int bytes : new int[] {1, 2 << 20, 1, (1 << 20) + 17, 0}) {
      pair.get(0).send(append(ONE, TWO, bytes));
    }
    Await.until("all five arrive", () -> pair.get(1).received.size() == 5);
  }

  @Test
  void blockCutsOpenConnectionsBothWays() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    WiredNode two = pair.get(1);
    awaitAllArrived(one, two);
    awaitAllArrived(two, one);

    one.faults.block();
    Message fromBlocked = heartbeat(ONE, TWO);
    Message toBlocked = heartbeat(TWO, ONE);
    long droppedBefore = one.traffic.droppedByFault().sum();
    one.send(fromBlocked);
    two.send(toBlocked);
    Await.until("both are dropped", () -> one.traffic.droppedByFault().sum() >= droppedBefore + 2);

    one.faults.unblock();
    awaitArrival(one, two);
    awaitArrival(two, one);
    assertThat(two.received).doesNotContain(fromBlocked);
    assertThat(one.received).doesNotContain(toBlocked);
  }

  @Test
  void delayHoldsBackTheMessagesThatANodeSends() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    WiredNode two = pair.get(1);
    awaitAllArrived(one, two);
    Message late = heartbeat(ONE, TWO);

    one.faults.delay(Duration.ofHours(1));
    one.send(late);
    awaitArrival(two, one);
    one.faults.delay(Duration.ofMillis(1));
    awaitArrival(one, two);

    assertThat(two.received).doesNotContain(late);
  }

  @Test
  void cutDirectionLeavesTheOtherOne() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    WiredNode two = pair.get(1);
    awaitArrival(one, two);

    one.faults.block(new Link(ONE, TWO));
    Message cut = heartbeat(ONE, TWO);
    one.send(cut);
    awaitArrival(two, one);
    Await.until("it is dropped", () -> one.traffic.droppedByFault().sum() >= 1);

    one.faults.unblock(new Link(ONE, TWO));
    awaitArrival(one, two);
    assertThat(two.received).doesNotContain(cut);
  }

  @Test
  void receiverCanCutADirectionToo() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    WiredNode two = pair.get(1);
    awaitAllArrived(one, two);

    two.faults.block(new Link(ONE, TWO));
    Message cut = heartbeat(ONE, TWO);
    one.send(cut);
    Await.until("it is dropped", () -> two.traffic.droppedByFault().sum() >= 1);
    awaitArrival(two, one);

    two.faults.unblock();
    awaitArrival(one, two);
    assertThat(two.received).doesNotContain(cut);
  }

  @Test
  void queuedMessagesAreDroppedWithTheirConnection() throws Exception {
    WiredNode one = node("1", 0);
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      one.connect(Map.of(TWO, new Address("127.0.0.1", silent.getLocalPort())));
      for (int i = 0; i < 100; i++) {
        // The other end does not speak HTTP/2, so the messages stay queued.
        one.send(heartbeat(ONE, TWO));
      }
    }
    // The socket's backlog and the connection are closed, so queued messages are dropped.
    Await.until("all are dropped", () -> one.traffic.droppedByQueue().sum() == 100);
    assertThat(one.traffic.sent().sum()).isZero();
  }

  @Test
  void blockDropsQueuedMessages() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    WiredNode two = pair.get(1);
    awaitAllArrived(one, two);

    CompletableFuture<Boolean> allQueued = one.pauseIo();
    List<Message> queued = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      queued.add(heartbeat(ONE, TWO));
      one.send(queued.getLast()); // It stays queued, because the I/O thread waits.
    }
    one.faults.block();
    allQueued.complete(true);
    Await.until("all are dropped", () -> one.traffic.droppedByFault().sum() == queued.size());

    one.faults.unblock();
    awaitArrival(one, two);
    assertThat(two.received).doesNotContainAnyElementsOf(queued);
  }

  @Test
  void restartedPeerIsReachedAtOnce() throws Exception {
    int port = FreePorts.choose();
    WiredNode one = node("1", 0);
    WiredNode two = node("2", port);
    one.connect(Map.of(TWO, two.address()));
    awaitArrival(one, two);
    for (int i = 0; i < 3; i++) {
      open.removeLast().close();
      long droppedBefore = one.traffic.droppedByQueue().sum();
      Await.until(
          "the loss is noticed",
          () -> {
            one.send(heartbeat(ONE, TWO));
            return one.traffic.droppedByQueue().sum() > droppedBefore;
          });
      awaitArrival(one, node("2", port), Duration.ofSeconds(5));
    }
  }

  @Test
  void peerThatStartsLateIsReached() throws Exception {
    int port = FreePorts.choose();
    WiredNode one = node("1", 0);
    one.connect(Map.of(TWO, new Address("127.0.0.1", port)));
    Await.until(
        "the peer is found missing",
        () -> {
          one.send(heartbeat(ONE, TWO));
          return one.traffic.droppedByQueue().sum() > 0;
        });
    awaitArrival(one, node("2", port));
  }

  @Test
  void connectionWithoutAnswersIsClosed() throws Exception {
    WiredNode one = node("1", 0);
    int port = FreePorts.choose();
    ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    one.connect(Map.of(TWO, new Address("127.0.0.1", port)));
    try (silent;
        Socket first = silent.accept()) {
      assertThat(first.isConnected()).isTrue();
      one.send(heartbeat(ONE, TWO));
      Await.until("it is given up", () -> one.traffic.droppedByQueue().sum() == 1);
    }
    awaitArrival(one, node("2", port));
  }

  @Test
  void slowPeerFillsOnlyItsOwnQueue() throws Exception {
    WiredNode one = node("1", 0);
    WiredNode three = node("3", 0);
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      one.connect(
          Map.of(TWO, new Address("127.0.0.1", silent.getLocalPort()), THREE, three.address()));
      Message large = append(ONE, TWO, 1 << 20);
      for (int i = 0; i < 64; i++) {
        one.send(large);
      }
      assertThat(one.traffic.droppedByQueue().sum()).isGreaterThanOrEqualTo(48);
      awaitArrival(one, three);
    }
  }

  @Test
  void messagesOfAnotherClusterAreRefused() throws Exception {
    WiredNode two = node("2", 0);
    WiredNode stranger = new WiredNode("other", "1", 0, "1", "2");
    open.add(stranger);
    stranger.connect(Map.of(TWO, two.address()));

    stranger.send(new Message.RequestVote(ONE, TWO, 1_000_000, EntryId.NONE, false, 1));

    Await.until("the stranger's refusal is logged", () -> !stranger.log.isEmpty());
    assertThat(stranger.log.element())
        .isEqualTo(
            "node 2 at %s refuses this node: its cluster is 'other', not 'test'"
                .formatted(two.address()));
    assertThat(two.log.element()).contains("its cluster is 'other', not 'test'");
    assertThat(two.received).isEmpty();
  }

  @Test
  void streamForAnotherNodeIsRefused() throws Exception {
    WiredNode two = node("2", 0);
    Status status = refusal(two, batch("test", "1", "3"));
    assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(status.getDescription())
        .isEqualTo("its messages are for node '3', but the receiver is node '2'");
    assertThat(two.received).isEmpty();
  }

  @Test
  void streamOfANonMemberIsRefused() throws Exception {
    WiredNode two = node("2", 0);
    for (String from : new String[] {"4", "2", "", "\n' OR 1"}) {
      Status status = refusal(two, batch("test", from, "2"));
      assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    }
    assertThat(two.received).isEmpty();
    assertThat(two.log).hasSize(3); // Invalid ids get one line in ten seconds.
  }

  @Test
  void distanceOfAPeerIsKnownBeforeTheFirstMessage() throws Exception {
    WiredNode one = pair().getFirst();
    Await.until("a round trip was taken", () -> one.transport.roundTrips().containsKey(TWO));
  }

  @Test
  void removedPeerHasNoDistance() throws Exception {
    WiredNode one = pair().getFirst();
    Await.until("the distance is known", () -> !one.transport.roundTrips().isEmpty());
    one.transport.follow(Map.of(ONE, one.address()));
    Await.until("the distance is forgotten", () -> one.transport.roundTrips().isEmpty());
  }

  @Test
  void messagesCarryTheIncarnationOfTheirSender() throws Exception {
    List<WiredNode> pair = pair();
    awaitArrival(pair.get(0), pair.get(1));
    awaitArrival(pair.get(0), pair.get(1)); // Each stream states it once.
    assertThat(pair.get(1).incarnations).containsEntry(ONE, 101L);
  }

  @Test
  void removedNodeIsInformed() throws Exception {
    List<WiredNode> pair = pair();
    pair.get(1).peered.remove(ONE);
    pair.get(0).send(heartbeat(ONE, TWO));
    Await.until("it knows", () -> !pair.get(0).refusals.isEmpty());

    assertThat(pair.get(0).refusals.peek())
        .isEqualTo(new PeerRefusal(RefusalKind.EXCLUDED, MembershipChange.refusalOfRemoved(ONE)));
    assertThat(pair.get(1).received).isEmpty();
  }

  /// A refusal by a proxy is not one by the cluster, and must not stop the node.
  @Test
  void refusalByAProxyDoesNotStopTheNode() throws Exception {
    WiredNode one = node("1", 0);
    try (Proxy proxy = new Proxy()) {
      one.connect(Map.of(TWO, proxy.address()));
      one.send(heartbeat(ONE, TWO));
      Await.until("it says so", () -> !one.log.isEmpty());
      assertThat(one.log)
          .containsExactly(
              "node 2 at " + proxy.address() + " does not answer as a node does: forbidden");
    }
    assertThat(one.refusals).isEmpty();
  }

  @Test
  void movedMemberIsReachedAndRemovedOneIsNot() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode one = pair.get(0);
    awaitArrival(one, pair.get(1));
    WiredNode moved = node("2", 0);
    one.transport.follow(Map.of(TWO, moved.address()));
    awaitAllArrived(one, moved);
    int before = moved.received.size();
    WiredNode three = node("3", 0);
    one.transport.follow(Map.of(THREE, three.address()));
    one.send(heartbeat(ONE, TWO));
    awaitArrival(one, three);
    assertThat(moved.received).hasSize(before);
  }

  @Test
  void statedAddressIsUsedIfTheKnownOneFails() throws Exception {
    WiredNode one = node("1", 0);
    WiredNode two = node("2", 0);
    one.connect(Map.of(TWO, new Address("127.0.0.1", FreePorts.choose())));
    one.send(heartbeat(ONE, TWO));
    one.transport.addressReported(TWO, two.address());
    awaitArrival(one, two);
  }

  @Test
  void statedAddressIsNotUsedWhileTheKnownOneWorks() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode impostor = node("2", 0);
    pair.get(0).transport.addressReported(TWO, impostor.address());
    awaitArrival(pair.get(0), pair.get(1));
    assertThat(impostor.received).isEmpty();
  }

  @Test
  void nodeIsReachedBeforeItIsAMember() throws Exception {
    List<WiredNode> pair = pair();
    WiredNode three = node("3", 0);
    pair.get(0).transport.connectTo(THREE, three.address());
    awaitArrival(pair.get(0), three);
    pair.get(0).transport.follow(Map.of(TWO, pair.get(1).address()));
    awaitArrival(pair.get(0), three);
  }

  @Test
  void invalidMessageDiscardsItsBatch() throws Exception {
    WiredNode two = node("2", 0);
    PeerBatch.Builder batch =
        batch("test", "1", "2")
            .addMessages(
                PeerMessage.newBuilder()
                    .setTerm(1)
                    .setAppendEntries(
                        AppendEntries.newBuilder()
                            .addEntries(LogEntry.newBuilder().setTerm(1).setIndex(9))));
    Status status = refusal(two, batch);
    assertThat(status.getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(status.getDescription()).contains("cannot follow");
    assertThat(two.received).isEmpty();
    assertThat(two.log).hasSize(1);

    WiredNode one = node("1", 0);
    one.connect(Map.of(TWO, two.address()));
    awaitArrival(one, two);
  }

  private PeerBatch.Builder batch(String cluster, String from, String to) {
    return PeerBatch.newBuilder()
        .setCluster(cluster)
        .setFrom(from)
        .setTo(to)
        .setFormats(FormatVersion.NEWEST)
        .addMessages(MessageCodec.encode(heartbeat(ONE, TWO)));
  }

  /// Sends the batch as a hostile node would, and returns how the stream ends.
  private Status refusal(WiredNode node, PeerBatch.Builder batch) throws Exception {
    IoThread io = new IoThread("hostile");
    open.add(io);
    ManagedChannel channel =
        Channels.open(io, new InetSocketAddress("127.0.0.1", node.address().port()), null);
    CompletableFuture<Status> end = new CompletableFuture<>();
    StreamObserver<PeerBatch> requests =
        PeerGrpc.newStub(channel)
            .deliver(
                new StreamObserver<Arrived>() {
                  @Override
                  public void onNext(Arrived arrived) {}

                  @Override
                  public void onError(Throwable error) {
                    end.complete(Status.fromThrowable(error));
                  }

                  @Override
                  public void onCompleted() {
                    end.complete(Status.OK);
                  }
                });
    requests.onNext(batch.build());
    try {
      return end.get(60, TimeUnit.SECONDS);
    } finally {
      channel.shutdownNow();
    }
  }
}
