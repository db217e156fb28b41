package io.raftctl.client.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.netty.channel.EventLoop;
import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Exchange;
import io.raftctl.api.Problem;
import io.raftctl.client.ClientSession;
import io.raftctl.client.stream.logic.StreamRequest;
import io.raftctl.client.stream.logic.StreamSender;
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.Done;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.Refused;
import io.raftctl.security.ClientCredentials;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One channel with one stream to one node. It is opened only once. After its end, the client
/// records which requests have no outcome, and only then creates another instance.
///
/// The event loop owns it and calls the sender.
final class StreamConnection implements StreamSender.Connection {

  private static final Metadata.Key<byte[]> HINT =
      Metadata.Key.of("raftctl-hint-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private final Address node;
  private final ClientCredentials credentials;
  private final EventLoop loop;
  private final StreamSender sender;
  private @Nullable ManagedChannel channel;
  private @Nullable ClientCallStreamObserver<CommandBatch> requests;
  private boolean closed;
  private long openedNanos;

  /// How long it took to connect, or -1 before that.
  private long setUpNanos = -1;

  StreamConnection(
      Address node, ClientCredentials credentials, EventLoop loop, StreamSender sender) {
    this.node = node;

    this.credentials = credentials;
    this.loop = loop;
    this.sender = sender;
  }

  /// @param address the address of the node, after the attempt to resolve it
  void open(InetSocketAddress address) {
    if (closed) {
      return;
    }
    if (address.isUnresolved()) {
      closed(node.host() + " is not a known host");
      return;
    }
    String host = address.getAddress().getHostAddress();
    Problem exposure = Exchange.exposure(host, node, credentials);
    if (exposure != null) {
      refused(exposure);
      return;
    }
    channel = NodeChannels.open(address, credentials, loop);
    openedNanos = System.nanoTime();
    var _ =
        ClientGrpc.newStub(channel)
            .withInterceptors(NodeChannels.token(host, credentials))
            .submit(new Observer());
  }

  @Override
  public boolean isReady() {
    return !closed && requests != null && requests.isReady();
  }

  /// The time of the connection setup: two round trips, more with TLS, and the delays of a busy
  /// machine.
  @Override
  public long setUpNanos() {
    return setUpNanos;
  }

  @Override
  public void send(List<StreamSender.Sending> batch, ClientSession session, long settledBelow) {
    long now = System.nanoTime();
    CommandBatch.Builder message = CommandBatch.newBuilder();
    batch.forEach(
        it -> message.addRequests(encode(it, session, now).setSettledBelow(settledBelow)));
    Objects.requireNonNull(requests).onNext(message.build());
  }

  /// Gives the node a time limit that ends before the client's, so that its answer arrives. The
  /// margin grows with the time of the connection setup, as the node may be far away.
  private CommandRequest.Builder encode(
      StreamSender.Sending sending, ClientSession session, long nowNanos) {
    StreamRequest request = sending.request();
    long millis = TimeUnit.NANOSECONDS.toMillis(request.deadlineNanos() - nowNanos);
    long early = Math.max(Math.min(millis / 4, 200), TimeUnit.NANOSECONDS.toMillis(setUpNanos));
    return CommandRequest.newBuilder()
        .setSession(session.id())
        .setSequence(request.sequence())
        .setSince(session.since())
        .setAfter(sending.after())
        .setCommand(UnsafeByteOperations.unsafeWrap(request.command()))
        .setTimeoutMillis((int) Math.max(1, millis - Math.min(early, millis / 2)))
        .setReadOnly(request.readOnly());
  }

  private void take(CommandOutcome outcome) {
    if (outcome.hasDone()) {
      Done done = outcome.getDone();
      sender.onDone(
          outcome.getSequence(), done.getIndex(), done.getTerm(), done.getOk(), done.getReply());
    } else {
      sender.onFailed(outcome.getSequence(), problem(outcome));
    }
  }

  private static Problem problem(CommandOutcome outcome) {
    return switch (outcome.getKindCase()) {
      case REFUSED -> problem(outcome.getRefused());
      case NOT_LEADER ->
          Problem.notLeader(
              "the node is no longer the leader",
              "",
              null,
              Address.endpointOrNull(outcome.getNotLeader().getAddress()));
      case UNAVAILABLE -> Problem.unavailable(outcome.getUnavailable().getReason(), "");
      case CANCELLED -> new Problem(ErrorCode.CANCELLED, "", "");
      case FORGOTTEN -> new Problem(ErrorCode.EXPIRED, "", "");
      case INDETERMINATE ->
          new Problem(ErrorCode.INDETERMINATE, outcome.getIndeterminate().getReason(), "");
      case DONE, KIND_NOT_SET ->
          new Problem(ErrorCode.INDETERMINATE, "the node sent an answer of an unknown kind", "");
    };
  }

  private static Problem problem(Refused refused) {
    ErrorCode code =
        refused.getCode().isEmpty() ? ErrorCode.INVALID : ErrorCode.of(refused.getCode());
    return Problem.received(code, refused.getReason(), refused.getHint());
  }

  @Override
  public void close() {
    closed = true;
    if (channel != null) {
      channel.shutdownNow();
    }
  }

  /// Events after [#close] are dropped.
  private void onLoop(Runnable event) {
    if (!loop.inEventLoop()) {
      loop.execute(() -> onLoop(event));
    } else if (!closed) {
      event.run();
    }
  }

  private void closed(String reason) {
    close();
    sender.onBroken(reason);
  }

  private void refused(Problem refusal) {
    close();
    sender.onDenied(refusal);
  }

  private static Problem denial(Status status, @Nullable Metadata trailers) {
    byte[] hint = trailers == null ? null : trailers.get(HINT);
    String line = String.valueOf(status.getDescription());
    return Problem.received(ErrorCode.DENIED, line, hint == null ? null : new String(hint, UTF_8));
  }

  private final class Observer implements ClientResponseObserver<CommandBatch, OutcomeBatch> {
    @Override
    public void beforeStart(ClientCallStreamObserver<CommandBatch> stream) {
      requests = stream;
      stream.setOnReadyHandler(() -> onLoop(this::ready));
    }

    private void ready() {
      setUpNanos = setUpNanos < 0 ? System.nanoTime() - openedNanos : setUpNanos;
      sender.pump();
    }

    @Override
    public void onNext(OutcomeBatch outcomes) {
      onLoop(() -> {
        outcomes.getOutcomesList().forEach(StreamConnection.this::take);
        sender.onAnswers();
      });
    }

    @Override
    public void onError(Throwable error) {
      Status status = Status.fromThrowable(error);
      if (status.getCode() == Status.Code.PERMISSION_DENIED) {
        onLoop(() -> refused(denial(status, Status.trailersFromThrowable(error))));
        return;
      }
      String detail = status.getDescription() == null ? "" : " " + status.getDescription();
      String reason = "the stream to " + node + " broke: " + status.getCode() + detail;
      onLoop(() -> closed(reason));
    }

    @Override
    public void onCompleted() {
      onLoop(() -> closed(node + " ended the stream"));
    }
  }
}
