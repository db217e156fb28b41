package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.proto.v1.PeerMessage;
import io.raftctl.raft.Entry;
import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Snapshot;
import io.raftctl.raft.SnapshotChunk;
import io.raftctl.testing.Await;
import io.raftctl.transport.Greetings;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerProof;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Large messages have their own connection, so that they do not delay heartbeats and votes.
class PeerLanesTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final EntryId LAST = new EntryId(1, 1);

  /// The kind of a received message, and the number of its stream.
  private record Received(PeerMessage.KindCase kind, int stream) {}

  private final Queue<Received> received = new ConcurrentLinkedQueue<>();

  /// Records all messages and answers none.
  private class RecordingService extends PeerGrpc.PeerImplBase {
    private int streams;

    @Override
    public synchronized StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> answers) {
      int stream = ++streams;
      return new StreamObserver<>() {
        @Override
        public void onNext(PeerBatch batch) {
          batch
              .getMessagesList()
              .forEach(it -> received.add(new Received(it.getKindCase(), stream)));
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private Set<Integer> streamsOf(PeerMessage.KindCase... kinds) {
    return received.stream()
        .filter(it -> List.of(kinds).contains(it.kind))
        .map(Received::stream)
        .collect(Collectors.toSet());
  }

  @Test
  void heartbeatsAndVotesHaveTheirOwnStream() throws Exception {
    Entry entry = new Entry(LAST, Entry.Kind.COMMAND, new byte[1 << 20]);
    List<Message> messages = new ArrayList<>();
    for (int i = 1; i <= 3; i++) {
      messages.add(
          new Message.AppendEntries(ONE, TWO, 1, EntryId.NONE, List.of(entry, entry(2)), 0));
      messages.add(
          new Message.InstallSnapshot(
              ONE,
              TWO,
              1,
              new SnapshotChunk(new Snapshot(LAST, 3, 0), 0, ByteBuffer.allocate(3), 0)));
      messages.add(new Message.Heartbeat(ONE, TWO, 1, i, 0));
      messages.add(new Message.RequestVote(ONE, TWO, 1, LAST, false, 1));
      messages.add(new Message.HeartbeatReply(ONE, TWO, 1, i, false, false));
    }
    Server server =
        NettyServerBuilder.forPort(0).addService(new RecordingService()).build().start();
    try (IoThread io = new IoThread("io");
        GrpcTransport transport =
            new GrpcTransport(
                new GrpcTransport.Sender(
                    () -> Greetings.of(ONE, new Address("127.0.0.1", 1)),
                    _ -> PeerProof.NONE,
                    null),
                io,
                new LinkFaults(ONE),
                new MessageCounts(),
                _ -> {},
                _ -> {},
                (_, _) -> {})) {
      transport.follow(Map.of(TWO, new Address("127.0.0.1", server.getPort())));
      transport.send(messages);
      Await.until("all have come", () -> received.size() == messages.size());
    } finally {
      server.shutdownNow();
    }
    assertThat(
            streamsOf(
                PeerMessage.KindCase.HEARTBEAT,
                PeerMessage.KindCase.HEARTBEAT_REPLY,
                PeerMessage.KindCase.REQUEST_VOTE))
        .hasSize(1)
        .doesNotContainAnyElementsOf(
            streamsOf(PeerMessage.KindCase.APPEND_ENTRIES, PeerMessage.KindCase.INSTALL_SNAPSHOT));
  }

  /// A stopping node resets its streams. This must not be logged as a refusal.
  @Test
  void cancelledStreamIsNoRefusal() throws Exception {
    AtomicInteger streams = new AtomicInteger();
    RecordingService service =
        new RecordingService() {
          @Override
          public synchronized StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> answers) {
            if (streams.incrementAndGet() == 1) {
              answers.onError(Status.CANCELLED.asException());
            }
            return super.deliver(answers);
          }
        };
    Queue<String> log = new ConcurrentLinkedQueue<>();
    Server server = NettyServerBuilder.forPort(0).addService(service).build().start();
    try (IoThread io = new IoThread("io");
        GrpcTransport transport =
            new GrpcTransport(
                new GrpcTransport.Sender(
                    () -> Greetings.of(ONE, new Address("127.0.0.1", 1)),
                    _ -> PeerProof.NONE,
                    null),
                io,
                new LinkFaults(ONE),
                new MessageCounts(),
                _ -> {},
                log::add,
                (_, _) -> {})) {
      transport.follow(Map.of(TWO, new Address("127.0.0.1", server.getPort())));
      Await.until(
          "a message comes on another stream",
          () -> {
            transport.send(List.of(new Message.Heartbeat(ONE, TWO, 1, 1, 0)));
            return received.stream().anyMatch(it -> it.stream > 1);
          });
    } finally {
      server.shutdownNow();
    }
    assertThat(log).isEmpty();
  }

  private static Entry entry(long index) {
    return new Entry(new EntryId(1, index), Entry.Kind.NO_OP, new byte[0]);
  }
}
