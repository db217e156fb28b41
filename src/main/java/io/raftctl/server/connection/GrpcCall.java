package io.raftctl.server.connection;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import io.raftctl.api.ErrorCode;
import io.raftctl.node.Cancellation;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.RequestMemory;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.NodeRefusal;
import io.raftctl.transport.grpc.bypass.DirectCall;
import io.raftctl.transport.grpc.bypass.FrameWriter;
import io.raftctl.transport.grpc.bypass.ServerStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One call of a client with its memory and its deadline, from its headers until its stream is
/// closed.
///
/// A call takes its memory when its headers arrive, and a message when its length arrives. A single
/// request without memory waits in the [Share#QUEUE], while flow control holds back the rest of it.
/// If the queue is full too, the call is refused. So is a stream, and a request that a node has
/// forwarded: that node retries it, and knows whether its client still waits.
final class GrpcCall implements ServerStream.Listener {
  /// The estimated memory of a call without its messages, and that of one that stays open.
  private static final int CALL_BYTES = 2 << 10;

  private static final int STREAM_BYTES = 4 << 10;

  /// The estimated memory of a message that waits for the service, without its content.
  private static final int MESSAGE_BYTES = 64;

  private static final int PROBE_BYTES_MAX = 1024;
  private static final AsciiString TIMEOUT = AsciiString.of("grpc-timeout");

  private static final String BUSY = "the node has no memory left for this request; try again";
  private static final Status NO_MEMORY = Status.RESOURCE_EXHAUSTED.withDescription(BUSY);

  /// For a stream that has begun. Clients resume it only after this status.
  private static final Status INTERRUPTED = Status.UNAVAILABLE.withDescription(BUSY);

  private static final Status NO_PLACE =
      Status.RESOURCE_EXHAUSTED.withDescription("the node has too many connections; try again");
  private static final Status TOO_SLOW =
      Status.UNAVAILABLE.withDescription("the client has stopped sending or reading");

  private final GrpcCalls calls;
  private final Connection connection;
  private final ServerStream stream;
  private final GrpcMethods.Method method;
  private final boolean isProbe;
  private final boolean isForwarded;
  private final RequestMemory memory;
  private final MessageLengths lengths = new MessageLengths();
  private final Cancellation cancellation;

  /// Null if the client has set no deadline.
  private final @Nullable Future<?> deadline;

  private @Nullable Hold hold;

  /// The memory of the messages that have begun to arrive, and that are still in use.
  private final Queue<Hold> messages = new ArrayDeque<>(1);

  /// Null unless the request waits for memory.
  private @Nullable Waiting waiting;

  /// The second of the last data, or of the beginning or the end of a wait.
  private int receivedSecond;

  private boolean hasBegun;
  private boolean hasDelivered;

  /// Null if gRPC serves the call. The first data decide that.
  private @Nullable DirectCall<?> direct;

  /// Null if gRPC writes the replies.
  private @Nullable CallReplies<?, ?> replies;

  /// Ends the call at the end of its request, whose rest is dropped; null unless it is refused.
  private @Nullable Runnable refusal;

  /// The reason that the service reports if it does not end the call itself.
  private Status.Code abortCode = Status.Code.CANCELLED;

  /// @param hold the memory for `data` in the queue
  /// @param data the beginning of the request
  private record Waiting(Hold hold, ByteBuf data, long messageBytes) {}

  GrpcCall(
      GrpcCalls calls,
      Connection connection,
      ServerStream stream,
      GrpcMethods.Method method,
      boolean isProbe,
      boolean isForwarded) {
    this.calls = calls;
    this.connection = connection;
    this.stream = stream;
    this.method = method;
    this.isProbe = isProbe;
    this.isForwarded = isForwarded;
    this.memory = new RequestMemory(connection.account());
    this.receivedSecond = connection.second();
    // At the deadline, gRPC itself would reset the stream without a status.
    Duration timeout = GrpcTimeout.parse(stream.takeHeader(TIMEOUT));
    this.cancellation =
        timeout == null ? new Cancellation() : new Cancellation(System::nanoTime, timeout);
    if (timeout != null && !isForwarded) {
      cancellation.waitedForConnection(connection.connectingNanos());
    }
    this.deadline =
        timeout == null
            ? null
            : stream
                .executor()
                .schedule(
                    () -> end(GuardedCall.PAST_DEADLINE), timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  Connection connection() {
    return connection;
  }

  ServerStream stream() {
    return stream;
  }

  RequestMemory memory() {
    return memory;
  }

  Cancellation cancellation() {
    return cancellation;
  }

  Status.Code abortCode() {
    return abortCode;
  }

  boolean isProbe() {
    return isProbe;
  }

  boolean isDirect() {
    return direct != null;
  }

  void setReplies(CallReplies<?, ?> written) {
    replies = written;
  }

  void begin() {
    stream.listen(this);
    cancellation.refreshBy(stream::readConnection);
    Status lack = admit();
    if (lack != null) {
      refuse(lack);
    } else if (method.direct() == null || !stream.hasBody()) {
      beginInGrpc();
    }
  }

  /// @return null, or the reason for a refusal
  private @Nullable Status admit() {
    if (isProbe) {
      return null;
    }
    if (!connection.findPlace() && method.lasts()) {
      return NO_PLACE;
    }
    long bytes = (method.lasts() ? STREAM_BYTES : CALL_BYTES) + stream.headerBytes();
    hold = memory.account().tryTake(method.lasts() ? Share.STREAMS : Share.QUEUE, bytes);
    if (hold != null && !method.hasOneRequest()) {
      stream.widenWindow(calls.wideWindowBytes());
    }
    return hold == null ? NO_MEMORY : null;
  }

  private void beginInGrpc() {
    if (!hasBegun) {
      hasBegun = true;
      calls.setStarting(this);
      stream.passHeaders();
      calls.setStarting(null);
    }
  }

  @Override
  public boolean endsSoon() {
    return method.endsSoon();
  }

  @Override
  public int onData(ByteBuf data, boolean isLast) {
    int bytes = data.readableBytes();
    receivedSecond = waiting == null ? connection.second() : receivedSecond;
    if (refusal != null) {
      if (isLast) {
        sendRefusal();
      }
      return bytes;
    }
    if (!lengths.scan(data, this::takeMessageMemory)) {
      refuse(hasDelivered ? INTERRUPTED : NO_MEMORY);
      return bytes;
    }
    if (waiting != null) {
      waiting.data.writeBytes(data);
      return 0;
    }
    return deliver(data, isLast) ? 0 : bytes;
  }

  /// @return whether gRPC has got the data
  private boolean deliver(ByteBuf data, boolean isLast) {
    if (!hasBegun && isLast && method.direct() != null) {
      calls.setStarting(this);
      direct = stream.startDirectly(method.direct(), data);
      calls.setStarting(null);
      hasBegun = direct != null;
    }
    beginInGrpc();
    if (direct != null || refusal != null || stream.isClosed()) {
      return false;
    }
    stream.passData(data, isLast);
    return true;
  }

  /// @return false if the message has no memory, and cannot wait for it
  private boolean takeMessageMemory(long length) {
    // gRPC refuses a message that is too large, and says so.
    if ((isProbe && !hasDelivered && length <= PROBE_BYTES_MAX)
        || length > Channels.INBOUND_BYTES_MAX) {
      return true;
    }
    if (!method.hasOneRequest() || isForwarded || !messages.isEmpty() || hasDelivered) {
      allow(length);
      return tryTake(MESSAGE_BYTES + length);
    }
    Hold wanted =
        memory
            .account()
            .take(Share.REQUESTS, MESSAGE_BYTES + length, _ -> connection.execute(this::granted));
    messages.add(wanted);
    if (wanted.isGranted()) {
      allow(length);
      return true;
    }
    int bytes = (int) Math.min(FrameWriter.PREFIX_BYTES + length, stream.receiveWindow());
    Hold queued = memory.account().tryTake(Share.QUEUE, bytes);
    waiting = queued == null ? null : new Waiting(queued, Unpooled.buffer(bytes), length);
    return waiting != null;
  }

  private boolean tryTake(long bytes) {
    Hold taken = memory.account().tryTake(Share.REQUESTS, bytes);
    return taken != null && messages.add(taken);
  }

  /// Lets the client send all of a single request. Netty tells it only of a window that doubles.
  private void allow(long length) {
    int window = stream.receiveWindow();
    if (method.hasOneRequest() && FrameWriter.PREFIX_BYTES + length > window) {
      stream.widenWindow(Math.toIntExact(window + FrameWriter.PREFIX_BYTES + length));
    }
  }

  private void granted() {
    Waiting ended = waiting;
    if (ended == null) {
      return;
    }
    waiting = null;
    ended.hold.close();
    receivedSecond = connection.second();
    allow(ended.messageBytes);
    int bytes = ended.data.readableBytes();
    stream.consume(deliver(ended.data, stream.isRequestComplete()) ? 0 : bytes);
    ended.data.release();
  }

  /// The service has got the next message. A short call keeps its memory until the end, because the
  /// request is still in use. Services of streams limit their requests in progress.
  ///
  /// @return false if the call has ended, because its message has no memory after decompression
  boolean delivered(Object message) {
    hasDelivered = true;
    if (method.lasts() && !messages.isEmpty()) {
      messages.remove().close();
    } else if (lengths.isCompressed()
        && message instanceof Message it
        && !tryTake(it.getSerializedSize())) {
      abortCode = NO_MEMORY.getCode();
      connection.execute(() -> refuse(NO_MEMORY));
      return false;
    }
    return true;
  }

  /// Runs the last step of a call once its single request has arrived. A proxy that still sends the
  /// request may lose an earlier status, and report a failure of the node.
  void afterRequest(Runnable end) {
    if (!stream.executor().inEventLoop() || !method.hasOneRequest() || stream.isRequestComplete()) {
      end.run();
    } else {
      refusal = end;
      int dropped = waiting == null ? 0 : waiting.data.readableBytes();
      releaseMessages();
      stream.consume(dropped);
    }
  }

  private void sendRefusal() {
    Runnable end = requireNonNull(refusal);
    refusal = () -> {};
    end.run();
  }

  /// Ends the call without its service, unless that has refused it first.
  private void refuse(Status status) {
    beginInGrpc();
    if (refusal == null) {
      abort(status);
      afterRequest(() -> end(status));
    }
  }

  /// To the service, it looks as if the client had cancelled the call. A call that has not begun is
  /// begun for that, so that the metrics count it.
  private void abort(Status status) {
    abortCode = status.getCode();
    cancellation.cancel();
    beginInGrpc();
    stream.cancelInGrpc();
  }

  /// Ends the call at once.
  void end(Status status) {
    if (stream.isClosed()) {
      return;
    }
    abort(status);
    // A status cannot overtake the rest of a reply.
    if (stream.takesStatus() && (replies == null || !replies.isInMessage())) {
      stream.writeStatus(status, trailers(status));
      stream.close(ServerStream.Reset.DONE);
    } else {
      boolean isLate = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
      stream.close(isLate ? ServerStream.Reset.CANCELLED : ServerStream.Reset.FAILED);
    }
  }

  /// Ends a read in the middle of its reply, in a way that clients retry.
  void endForRetry() {
    if (!stream.isClosed()) {
      abort(Status.UNAVAILABLE);
      stream.close(ServerStream.Reset.RETRYABLE);
    }
  }

  private Metadata trailers(Status status) {
    Metadata trailers = new Metadata();
    if (isForwarded && status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
      // The other node learns that nothing was done, and so retries even a write.
      trailers.put(NodeRefusal.CODE, ErrorCode.UNAVAILABLE.text());
    }
    return trailers;
  }

  @Override
  public void endIfStalled() {
    int seconds = connection.second() - receivedSecond;
    if (waiting != null) {
      if (seconds > Connections.QUEUE_SECONDS_MAX) {
        refuse(NO_MEMORY);
      }
      return;
    }
    boolean isReceiving =
        !stream.isRequestComplete() && (method.hasOneRequest() || lengths.isInMessage());
    boolean isSilent =
        isReceiving
            && (seconds >= Connections.STALL_SECONDS_MAX || connection.isInTheWay(receivedSecond));
    if (isSilent && refusal != null) {
      sendRefusal();
    } else if (isSilent || (replies != null && replies.hasStalled())) {
      end(TOO_SLOW);
    }
  }

  /// The call would keep its memory until the client ends it too.
  @Override
  public void onRepliedEarly() {
    connection.execute(() -> stream.close(ServerStream.Reset.DONE));
  }

  @Override
  public void onDisconnected() {
    cancellation.cancel();
  }

  @Override
  public void onClosed() {
    cancellation.cancel();
    if (deadline != null) {
      deadline.cancel(false);
    }
    if (isProbe) {
      calls.probeEnded();
    }
    memory.close();
    if (hold != null) {
      hold.close();
    }
    releaseMessages();
    if (replies != null) {
      replies.release();
    }
    if (direct != null) {
      direct.release();
    }
  }

  private void releaseMessages() {
    messages.forEach(Hold::close);
    messages.clear();
    if (waiting != null) {
      waiting.hold.close();
      waiting.data.release();
      waiting = null;
    }
  }
}
