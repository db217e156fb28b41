package io.raftctl.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.proto.v1.AdminGrpc;
import io.raftctl.proto.v1.BlockRequest;
import io.raftctl.proto.v1.ChangeMembersReply;
import io.raftctl.proto.v1.ChangeMembersRequest;
import io.raftctl.proto.v1.FaultsReply;
import io.raftctl.proto.v1.StatusReply;
import io.raftctl.proto.v1.StatusRequest;
import io.raftctl.proto.v1.UnblockRequest;
import io.raftctl.raft.NodeId;
import io.raftctl.security.ClientCredentials;
import io.raftctl.server.TestNodes;
import io.raftctl.service.RequestException;
import io.raftctl.service.admin.FaultControl;
import io.raftctl.service.admin.LocalMember;
import io.raftctl.service.admin.MemberAttributes;
import io.raftctl.service.admin.MemberRequest;
import io.raftctl.service.admin.Peers;
import io.raftctl.testing.Await;
import io.raftctl.testing.FreePorts;
import io.raftctl.transport.LinkFaults;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.grpc.IoThread;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A call that is passed on to another node is reported as not done only if that node cannot have
/// read it.
class PeerAdminTest {
  private static final NodeId SELF = new NodeId("1");
  private static final NodeId PEER = new NodeId("2");

  // The parts of HTTP/2 that a call begins with (RFC 9113, sections 3.4 and 4.1).
  private static final int PREFACE_BYTES = 24;
  private static final int FLAGS_AND_STREAM_BYTES = 5;
  private static final int DATA = 0;
  private static final byte[] EMPTY_SETTINGS = {0, 0, 0, 4, 0, 0, 0, 0, 0};

  private final IoThread io = new IoThread("test");
  private final List<PeerAdmin> admins = new ArrayList<>();

  @AfterEach
  void close() {
    admins.forEach(PeerAdmin::close);
    io.close();
  }

  /// Reads each call, and then breaks the connection instead of answering.
  private static final class BreakingNode extends AdminGrpc.AdminImplBase implements AutoCloseable {
    private final Server server;
    private final AtomicInteger calls = new AtomicInteger();

    BreakingNode() throws IOException {
      server =
          NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
              .addService(this)
              .build()
              .start();
    }

    private void end() {
      calls.incrementAndGet();
      server.shutdownNow();
    }

    @Override
    public void block(BlockRequest request, StreamObserver<FaultsReply> answer) {
      end();
    }

    @Override
    public void unblock(UnblockRequest request, StreamObserver<FaultsReply> answer) {
      end();
    }

    @Override
    public void changeMembers(
        ChangeMembersRequest request, StreamObserver<ChangeMembersReply> answer) {
      end();
    }

    @Override
    public void close() {
      server.shutdownNow();
    }
  }

  private PeerAdmin admin(int port) {
    Map<NodeId, Address> members = Map.of(PEER, new Address("127.0.0.1", port));
    FaultControl faults =
        new FaultControl(SELF, members.keySet(), true, new LinkFaults(SELF), null, null);
    PeerAdmin admin =
        new PeerAdmin(
            new LocalMember(
                TestNodes.starting(SELF),
                new LocalMember.Names(
                    "test",
                    SELF,
                    new TreeMap<>(members),
                    new TreeMap<>(),
                    () -> MemberAttributes.NONE),
                new LocalMember.Links(
                    faults, new MessageCounts(), ClientCredentials.NONE, List::of),
                null,
                null,
                CommandSize.DEFAULT_BYTES_MAX),
            io);
    admins.add(admin);
    return admin;
  }

  private interface Passed {
    void to(PeerAdmin admin);
  }

  /// The changes that may be passed on, by the names of their routes.
  private static final Map<String, Passed> CHANGES =
      Map.of(
          "block", admin -> admin.changeLinks(PEER, null, true),
          "unblock", admin -> admin.changeLinks(PEER, null, false),
          "members",
              admin ->
                  awaited(
                      admin.changeMembers(
                          PEER, MemberRequest.of(Map.of(), List.of(), List.of(), false), 0)));

  @Test
  void brokenConnectionLeavesAChangeIndeterminate() throws Exception {
    for (Map.Entry<String, Passed> change : CHANGES.entrySet()) {
      try (BreakingNode peer = new BreakingNode()) {
        PeerAdmin admin = admin(peer.server.getPort());
        RequestException problem =
            catchThrowableOfType(RequestException.class, () -> change.getValue().to(admin));
        assertThat(peer.calls).as(change.getKey()).hasValue(1);
        assertThat(problem.code()).as(change.getKey()).isEqualTo(ErrorCode.INDETERMINATE);
      }
    }
  }

  /// Reads one call, and then closes the connection without an answer, like a killed process.
  private static void endInACall(ServerSocket listening) {
    try (listening;
        Socket client = listening.accept()) {
      client.getOutputStream().write(EMPTY_SETTINGS);
      DataInputStream frames = new DataInputStream(client.getInputStream());
      frames.skipNBytes(PREFACE_BYTES);
      int type;
      do {
        int lengthAndType = frames.readInt();
        type = lengthAndType & 0xff;
        frames.skipNBytes(FLAGS_AND_STREAM_BYTES + (lengthAndType >>> 8));
      } while (type != DATA);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// gRPC reports UNAVAILABLE here, as for a node that does not run.
  @Test
  void killedNodeLeavesAChangeIndeterminate() throws Exception {
    for (Map.Entry<String, Passed> change : CHANGES.entrySet()) {
      ServerSocket peer = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"));
      PeerAdmin admin = admin(peer.getLocalPort());
      Thread process = Thread.ofVirtual().start(() -> endInACall(peer));
      RequestException problem =
          catchThrowableOfType(RequestException.class, () -> change.getValue().to(admin));
      process.join();
      assertThat(problem.code()).as(change.getKey()).isEqualTo(ErrorCode.INDETERMINATE);
    }
  }

  @Test
  void unsentChangeIsUnavailable() throws Exception {
    PeerAdmin admin = admin(FreePorts.choose());
    for (Map.Entry<String, Passed> change : CHANGES.entrySet()) {
      RequestException problem =
          catchThrowableOfType(RequestException.class, () -> change.getValue().to(admin));
      assertThat(problem.code()).as(change.getKey()).isEqualTo(ErrorCode.UNAVAILABLE);
    }
  }

  /// Answers with its id, and records the connections of the calls.
  private static class RecordingNode extends AdminGrpc.AdminImplBase {
    private final Set<SocketAddress> callers = ConcurrentHashMap.newKeySet();

    private Server start(int port) throws IOException {
      return NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", port))
          .addService(this)
          .intercept(
              new ServerInterceptor() {
                @Override
                public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                  callers.add(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
                  return next.startCall(call, headers);
                }
              })
          .build()
          .start();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusReply> answer) {
      answer.onNext(StatusReply.newBuilder().setCluster("test").setId("2").build());
      answer.onCompleted();
    }
  }

  /// Repeats a request without an answer up to 20 times, because a busy machine may be slow.
  private static Peers.StatusAnswer ask(PeerAdmin admin) {
    Peers.StatusAnswer answer = admin.status(PEER).join();
    for (int i = 0; i < 20 && answer.silent(); i++) {
      answer = admin.status(PEER).join();
    }
    return answer;
  }

  /// The leader could refuse a repetition because of the first attempt.
  @Test
  void changeOfTheMembersIsNotRepeated() throws Exception {
    AtomicInteger changes = new AtomicInteger();
    RecordingNode node =
        new RecordingNode() {
          @Override
          public void changeMembers(
              ChangeMembersRequest request, StreamObserver<ChangeMembersReply> answer) {
            changes.incrementAndGet();
            answer.onError(Status.UNAVAILABLE.asException()); // As if the connection broke.
          }
        };
    Server server = node.start(0);
    try {
      PeerAdmin admin = admin(server.getPort());
      assertThat(ask(admin).report()).as("the connection is kept").isNotNull();
      RequestException problem =
          catchThrowableOfType(
              RequestException.class,
              () ->
                  awaited(
                      admin.changeMembers(
                          PEER, MemberRequest.of(Map.of(), List.of(), List.of(), false), 0)));
      assertThat(changes).hasValue(1);
      assertThat(problem.code()).isEqualTo(ErrorCode.INDETERMINATE);
    } finally {
      server.shutdownNow();
    }
  }

  /// The first request over a connection takes three round trips, and a later one takes one.
  @Test
  void laterRequestsShareOneConnection() throws Exception {
    RecordingNode node = new RecordingNode();
    Server server = node.start(0);
    try {
      PeerAdmin admin = admin(server.getPort());
      // A connection is dropped if an answer over it is late, as on a busy machine.
      Await.until(
          "two requests in a row are answered in time",
          () -> {
            assertThat(ask(admin).report()).isNotNull();
            node.callers.clear();
            return Stream.of(1, 2).allMatch(_ -> admin.status(PEER).join().report() != null);
          });
      assertThat(node.callers).hasSize(1);
    } finally {
      server.shutdownNow();
    }
  }

  /// At a distance, opening the connection can take so long that the first request gets no answer.
  @Test
  void newConnectionIsKeptAfterALateAnswer() throws Exception {
    Set<SocketAddress> callers = ConcurrentHashMap.newKeySet();
    RecordingNode node =
        new RecordingNode() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusReply> answer) {
            if (!callers.addAll(super.callers)) {
              super.status(request, answer);
            }
          }
        };
    Server server = node.start(0);
    try {
      assertThat(ask(admin(server.getPort())).report()).isNotNull();
    } finally {
      server.shutdownNow();
    }
  }

  @Test
  void statusMayTakeTheRoundTripsOfADistantNode() {
    Duration far = Duration.ofMillis(800);
    assertThat(PeerAdmin.statusMax(false, far)).isGreaterThan(far.multipliedBy(3));
    assertThat(PeerAdmin.statusMax(true, far)).isGreaterThan(far);
    assertThat(PeerAdmin.statusMax(true, Duration.ofMillis(1)))
        .isLessThan(PeerAdmin.statusMax(false, Duration.ofMillis(1)));
  }

  @Test
  void restartedNodeAnswersAtOnce() throws Exception {
    RecordingNode node = new RecordingNode();
    int port = FreePorts.choose();
    PeerAdmin admin = admin(port);
    for (int life = 0; life < 3; life++) {
      assertThat(ask(admin)).isEqualTo(new Peers.StatusAnswer(null, false));
      Server server = node.start(port);
      assertThat(ask(admin).report()).isNotNull();
      server.shutdownNow().awaitTermination();
    }
  }

  private static void awaited(CompletableFuture<?> change) {
    try {
      change.join();
    } catch (CompletionException e) {
      throw (RuntimeException) e.getCause();
    }
  }
}
