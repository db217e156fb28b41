package io.raftctl.transport.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.api.Build;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.testing.Await;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerProof;
import io.raftctl.transport.PeerRefusal;
import io.raftctl.transport.RefusalKind;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 1 meets node 2 of a release below the floor, over real sockets.
class OldReleaseTest {
  private static final NodeId ONE = new NodeId("1");
  private static final NodeId TWO = new NodeId("2");
  private static final String REASON =
      Build.version()
          + " cannot work with releases before 0.7.0; upgrade all nodes to 0.7.0 first, or stop all"
          + " nodes";

  @ParameterizedTest
  @ValueSource(ints = {FormatVersion.FIRST, FormatVersion.FLOOR - 1})
  void portTellsAnOldNodeTheRemedyAndDropsItsMessages(int formats) throws Exception {
    Greeting old = new Greeting("test", TWO, new Address("127.0.0.1", 1), 7, formats, 0, null);
    CompletableFuture<PeerRefusal> refusal = new CompletableFuture<>();
    try (WiredNode one = new WiredNode("test", "1", 0, "2");
        IoThread io = new IoThread("io-2");
        GrpcTransport two =
            new GrpcTransport(
                new GrpcTransport.Sender(() -> old, _ -> PeerProof.NONE, null),
                io,
                new LinkFaults(TWO),
                new MessageCounts(),
                _ -> {},
                _ -> {},
                (_, response) -> {
                  if (response != null && response.refusal() != null) {
                    refusal.complete(response.refusal());
                  }
                })) {
      two.follow(Map.of(ONE, one.address()));
      two.send(List.of(new Message.Heartbeat(TWO, ONE, 9, 1, 0)));

      Await.until("node 2 is refused", () -> refusal.getNow(null) != null);

      assertThat(refusal.join().kind()).isEqualTo(RefusalKind.OLD_RELEASE);
      assertThat(refusal.join().why()).startsWith(REASON);
      assertThat(one.received).isEmpty();
      assertThat(one.peered.peering.conflicts()).singleElement().asString().contains(REASON);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void peerThatDoesNotGreetIsReportedAndNotBelieved(boolean refuses) throws Exception {
    Server old =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new ServiceWithoutGreeting(refuses))
            .build()
            .start();
    try (WiredNode one = new WiredNode("test", "1", 0, "2")) {
      one.connect(Map.of(TWO, new Address("127.0.0.1", old.getPort())));

      Await.until("node 1 reports it", () -> !one.peered.peering.conflicts().isEmpty());

      assertThat(one.log).anyMatch(line -> line.startsWith("refused node '2': " + REASON));
      assertThat(one.refusals).isEmpty();
    } finally {
      old.shutdownNow().awaitTermination();
    }
  }

  /// Answers as the releases before 0.6.0 do.
  private static final class ServiceWithoutGreeting extends PeerGrpc.PeerImplBase {
    private final boolean refuses;

    ServiceWithoutGreeting(boolean refuses) {
      this.refuses = refuses;
    }

    @Override
    public StreamObserver<PeerBatch> deliver(StreamObserver<Arrived> answers) {
      if (refuses) {
        Status removed = Status.PERMISSION_DENIED.withDescription("node 1 was removed");
        answers.onError(NodeRefusal.refusal(removed, "refused", "", RefusalKind.EXCLUDED));
      }
      return new StreamObserver<>() {
        @Override
        public void onNext(PeerBatch batch) {
          if (!refuses && batch.getAsk() != 0) {
            answers.onNext(Arrived.newBuilder().setAsk(batch.getAsk()).build());
          }
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
      };
    }
  }
}
