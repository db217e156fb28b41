package io.raftctl.client.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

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
import io.raftctl.proto.v1.ClientGrpc;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.security.ClientCredentials;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/// One channel with one stream to one node. It is opened only once. After its end, the client
/// records which requests have no outcome, and only then creates another instance.
///
/// The event loop owns it and calls the listener.
final class StreamConnection {
  interface Listener {
    /// More can be sent.
    void onReady();

    void onOutcomes(OutcomeBatch outcomes);

    /// The stream has ended.
    ///
    /// @param reason what happened, as a part of a message
    void onClosed(String reason);

    /// The node does not allow this client to send commands. It has accepted none of those without
    /// an outcome.
    void onRefused(Problem refusal);
  }

  private static final Metadata.Key<byte[]> HINT =
      Metadata.Key.of("raftctl-hint-bin", Metadata.BINARY_BYTE_MARSHALLER);

  private final Address node;
  private final InetSocketAddress address;
  private final ClientCredentials credentials;
  private final EventLoop loop;
  private final Listener listener;
  private final ManagedChannel channel;
  private @Nullable ClientCallStreamObserver<CommandBatch> requests;
  private boolean closed;
  private long openedNanos;

  /// How long it took to connect, or -1 before that.
  private long setUpNanos = -1;

  /// @param address the resolved address of the node
  StreamConnection(
      Address node,
      InetSocketAddress address,
      ClientCredentials credentials,
      EventLoop loop,
      Listener listener) {
    this.node = node;
    this.address = address;
    this.credentials = credentials;
    this.loop = loop;
    this.listener = listener;
    channel = NodeChannels.open(address, credentials, loop);
  }

  void open() {
    String host = address.getAddress().getHostAddress();
    Problem exposure = Exchange.exposure(host, node, credentials);
    if (exposure != null) {
      refused(exposure);
      return;
    }
    openedNanos = System.nanoTime();
    var _ =
        ClientGrpc.newStub(channel)
            .withInterceptors(NodeChannels.token(host, credentials))
            .submit(new Observer());
  }

  /// Whether the node is connected and can take more requests.
  boolean isReady() {
    return !closed && requests != null && requests.isReady();
  }

  /// Whether the connection setup has not ended yet.
  boolean isConnecting() {
    return setUpNanos < 0;
  }

  /// The time of the connection setup: two round trips, more with TLS, and the delays of a busy
  /// machine.
  long setUpNanos() {
    return setUpNanos;
  }

  void send(CommandBatch batch) {
    if (requests != null) {
      requests.onNext(batch);
    }
  }

  /// Ends the stream without a call of the listener.
  void close() {
    closed = true;
    channel.shutdownNow();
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
    listener.onClosed(reason);
  }

  private void refused(Problem refusal) {
    close();
    listener.onRefused(refusal);
  }

  /// Earlier releases send the hint only as a part of the description.
  private static Problem denial(Status status, @Nullable Metadata trailers) {
    byte[] hint = trailers == null ? null : trailers.get(HINT);
    String line = String.valueOf(status.getDescription());
    return hint == null
        ? Problem.of(ErrorCode.DENIED, line)
        : Problem.of(ErrorCode.DENIED, line, new String(hint, UTF_8));
  }

  private final class Observer implements ClientResponseObserver<CommandBatch, OutcomeBatch> {
    @Override
    public void beforeStart(ClientCallStreamObserver<CommandBatch> stream) {
      requests = stream;
      stream.setOnReadyHandler(() -> onLoop(this::ready));
    }

    private void ready() {
      setUpNanos = setUpNanos < 0 ? System.nanoTime() - openedNanos : setUpNanos;
      listener.onReady();
    }

    @Override
    public void onNext(OutcomeBatch outcomes) {
      onLoop(() -> listener.onOutcomes(outcomes));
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
