package io.raftctl.client.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.client.ScriptedNode;
import io.raftctl.proto.v1.Cancelled;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.Done;
import io.raftctl.proto.v1.Forgotten;
import io.raftctl.proto.v1.Indeterminate;
import io.raftctl.proto.v1.NotLeader;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.Refused;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// A leader with scripted answers to the requests of a stream.
public final class ScriptedStreamNode implements AutoCloseable {
  /// The node's reaction to one request.
  public enum Answer {
    DONE,
    NOT_LEADER,
    /// Names this node as the leader, by an address that is not one of loopback.
    LEADER_AT_ANY_HOST,
    INDETERMINATE,
    CANCELLED,
    FORGOTTEN,
    SILENCE,
    BREAK,
    /// Refuses the request, with a semicolon in the hint.
    REFUSE,
    /// Denies the stream, with a semicolon in the hint.
    DENY_WITH_HINT,
    /// Denies the stream with the hint only in the description.
    DENY
  }

  /// @param stream how many streams were opened before this one
  /// @param after the sequence that it must follow
  public record Received(int stream, long session, long sequence, long since, long after) {}

  static final String HINT = "get one; then try again";

  private final List<Received> received = new CopyOnWriteArrayList<>();
  private final List<Integer> batchSizes = new CopyOnWriteArrayList<>();
  private final AtomicInteger streams = new AtomicInteger();
  private final Function<Received, Answer> script;
  private final Server server;
  private final ScriptedNode port;

  public ScriptedStreamNode(Function<Received, Answer> script) throws IOException {
    this.script = script;
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
            .addService(new Service())
            .build()
            .start();
    port = ScriptedNode.start(this::asLeader);
  }

  /// Answers a request for the status, and passes a stream to the script.
  ScriptedNode.Reply asLeader(ScriptedNode.Request request) {
    return request.target().equals(ScriptedNode.GRPC)
        ? new ScriptedNode.Reply.Tunnel(server.getPort())
        : new ScriptedNode.Reply.Json(
            200,
            """
            {"id":"1","role":"leader","term":1,"leader":"1","commitIndex":5}\
            """);
  }

  /// The leader's address.
  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  public Address endpoint() {
    return port.endpoint();
  }

  /// The received requests in their order.
  List<Received> received() {
    return List.copyOf(received);
  }

  /// The number of requests in each received batch.
  List<Integer> batchSizes() {
    return List.copyOf(batchSizes);
  }

  @Override
  public void close() throws IOException {
    server.shutdownNow();
    port.close();
  }

  private final class Service extends ClientGrpc.ClientImplBase {
    @Override
    public StreamObserver<CommandBatch> submit(StreamObserver<OutcomeBatch> outcomes) {
      int stream = streams.getAndIncrement();
      return new StreamObserver<>() {
        @Override
        public void onNext(CommandBatch batch) {
          batchSizes.add(batch.getRequestsCount());
          batch.getRequestsList().forEach(request -> answer(stream, request, outcomes));
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
      };
    }
  }

  private void answer(int stream, CommandRequest request, StreamObserver<OutcomeBatch> outcomes) {
    Received one =
        new Received(
            stream,
            request.getSession(),
            request.getSequence(),
            request.getSince(),
            request.getAfter());
    received.add(one);
    CommandOutcome.Builder outcome =
        CommandOutcome.newBuilder()
            .setSession(request.getSession())
            .setSequence(request.getSequence());
    switch (script.apply(one)) {
      case DONE -> {
        Done.Builder done = Done.newBuilder().setIndex(received.size()).setTerm(1).setOk(true);
        send(outcome.setDone(done.setReply("reply " + request.getSequence())), outcomes);
      }
      case NOT_LEADER -> {
        NotLeader hint = NotLeader.newBuilder().setAddress(address()).build();
        send(outcome.setNotLeader(hint), outcomes);
      }
      case LEADER_AT_ANY_HOST -> {
        NotLeader hint = NotLeader.newBuilder().setAddress("0.0.0.0:" + endpoint().port()).build();
        send(outcome.setNotLeader(hint), outcomes);
      }
      case INDETERMINATE ->
          send(
              outcome.setIndeterminate(Indeterminate.newBuilder().setReason("no quorum")),
              outcomes);
      case CANCELLED -> send(outcome.setCancelled(Cancelled.newBuilder().setIndex(1)), outcomes);
      case FORGOTTEN -> send(outcome.setForgotten(Forgotten.getDefaultInstance()), outcomes);
      case SILENCE -> {}
      case BREAK -> outcomes.onError(Status.UNAVAILABLE.asException());
      case REFUSE -> {
        Refused.Builder refused =
            Refused.newBuilder().setCode("denied").setReason("no role; " + HINT);
        send(outcome.setRefused(refused.setHint(HINT)), outcomes);
      }
      case DENY_WITH_HINT -> {
        Metadata trailers = new Metadata();
        trailers.put(
            Metadata.Key.of("raftctl-hint-bin", Metadata.BINARY_BYTE_MARSHALLER),
            HINT.getBytes(UTF_8));
        outcomes.onError(
            Status.PERMISSION_DENIED.withDescription("no role; " + HINT).asException(trailers));
      }
      case DENY ->
          outcomes.onError(
              Status.PERMISSION_DENIED.withDescription("no role; get one").asException());
    }
  }

  private static void send(CommandOutcome.Builder outcome, StreamObserver<OutcomeBatch> outcomes) {
    outcomes.onNext(OutcomeBatch.newBuilder().addOutcomes(outcome).build());
  }
}
