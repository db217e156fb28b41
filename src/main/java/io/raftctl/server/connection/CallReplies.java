package io.raftctl.server.connection;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftctl.service.budget.Budget;
import io.raftctl.service.budget.Budget.Hold;
import io.raftctl.service.budget.Share;
import io.raftctl.transport.grpc.bypass.ServerStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The replies of one call of gRPC, in their order. None is encoded before it has its memory.
///
/// The messages go into the stream of HTTP/2 directly: a short one at once, and a long one piece by
/// piece. gRPC writes only the headers and the status.
///
/// The service calls the methods of [ServerCall] on any thread. They only queue their work for the
/// thread that serves the connection.
final class CallReplies<Q, A> extends SimpleForwardingServerCall<Q, A> {
  /// A stream is not ready while this many bytes of its replies are not sent.
  private static final int UNSENT_BYTES_MAX = 32 << 10;

  /// The estimated memory of a reply that waits, without its content.
  private static final int MESSAGE_BYTES = 256;

  private final GrpcCall call;
  private final Connection connection;
  private final ServerStream stream;
  private final boolean isStream;
  private final Context context = Context.current();

  /// The headers, the messages and the [End] that are not written yet.
  private final Queue<Object> queue = new ConcurrentLinkedQueue<>();

  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final AtomicLong unsentBytes = new AtomicLong();
  private volatile boolean isClosed;
  private volatile boolean isReleased;

  // Only the thread that serves the connection uses the fields below.

  private Runnable onReady = () -> {};

  /// The memory of the short messages that are written and not sent.
  private final Queue<Hold> held = new ArrayDeque<>(1);

  private int heldSince;

  /// The memory for the first message of the queue, if it was not free at once.
  private @Nullable Hold awaited;

  private boolean isWaiting;
  private @Nullable PieceSender sender;
  private boolean isInMessage;

  private record End(Status status, Metadata trailers) {}

  /// @param isStream whether the method may send several replies
  CallReplies(ServerCall<Q, A> grpc, boolean isStream, GrpcCall call) {
    super(grpc);
    this.isStream = isStream;
    this.call = call;
    this.connection = call.connection();
    this.stream = call.stream();
  }

  /// @param action tells the service that the stream takes replies again
  void onReady(Runnable action) {
    onReady = context.wrap(action);
  }

  @Override
  public boolean isReady() {
    return !isClosed && !isReleased && unsentBytes.get() < UNSENT_BYTES_MAX;
  }

  @Override
  public void sendHeaders(Metadata headers) {
    add(headers, isStream);
  }

  /// @param message a message of protobuf, or a [LazyMessage] in its place
  @Override
  public void sendMessage(A message) {
    unsentBytes.addAndGet(MESSAGE_BYTES + LazyMessage.lengthOf(message));
    add(message, isStream);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    add(new End(status, trailers), true);
    isClosed = true;
  }

  /// @param sends false if more follows at once, so that all of it leaves in one packet
  private void add(Object next, boolean sends) {
    if (isClosed || isReleased) {
      return;
    }
    queue.add(next);
    if (sends && isScheduled.compareAndSet(false, true)) {
      connection.execute(() -> {
        isScheduled.set(false);
        sendQueued();
      });
    }
  }

  private void sendQueued() {
    while (!isReleased && !isWaiting && !isInMessage && !queue.isEmpty()) {
      switch (queue.element()) {
        case Metadata _ -> delegate().sendHeaders((Metadata) queue.remove());
        case End(Status status, Metadata trailers) -> {
          queue.remove();
          delegate().close(status, trailers);
        }
        case Object _ when !call.isDirect() && !stream.isReplyBegun() -> {
          connection.execute(this::sendQueued); // gRPC has queued a task for the headers.
          return;
        }
        case Message message when message.getSerializedSize() <= Budget.SMALL_BYTES ->
            sendShort(message);
        default -> {
          Object next = queue.remove();
          sendLong(next instanceof Message message ? LazyMessage.of(message) : (LazyMessage) next);
        }
      }
    }
  }

  @SuppressWarnings("unchecked") // The service has sent it as a reply.
  private void sendShort(Message message) {
    int bytes = MESSAGE_BYTES + message.getSerializedSize();
    if (awaited == null && !call.isProbe()) {
      awaited =
          call.memory()
              .account()
              .take(Share.REPLIES, bytes, _ -> connection.execute(this::granted));
      isWaiting = !awaited.isGranted();
    }
    if (isWaiting) {
      return;
    }
    Hold hold = awaited;
    awaited = null;
    if (hold != null) {
      heldSince = held.isEmpty() ? connection.second() : heldSince;
      held.add(hold);
    }
    if (call.isDirect()) {
      // A direct call writes its only message together with its status.

      delegate().sendMessage((A) queue.remove());
    } else {
      var _ = stream.writeMessage((Message) queue.remove()).addListener(_ -> sentShort(bytes));
    }
  }

  private void sentShort(int bytes) {
    if (!held.isEmpty()) {
      held.remove().close();
      heldSince = connection.second();
    }
    sent(bytes);
  }

  private void granted() {
    isWaiting = false;
    sendQueued();
  }

  private void sent(long bytes) {
    if (unsentBytes.getAndAdd(-bytes) >= UNSENT_BYTES_MAX && isReady()) {
      onReady.run();
    }
  }

  private void sendLong(LazyMessage message) {
    if (message.length() > Integer.MAX_VALUE) {
      call.end(
          Status.RESOURCE_EXHAUSTED.withDescription(
              "the reply has more than the 2 GiB that protobuf allows; read fewer keys at once"));
      return;
    }
    if (sender == null) {
      sender = new PieceSender(connection);
    }
    isInMessage = true;
    sender.send(
        new MessagePieces(
            message, stream, sender, connection::execute, outcome -> endedLong(message, outcome)));
  }

  private void endedLong(LazyMessage message, MessagePieces.Outcome outcome) {
    switch (outcome) {
      case SENT -> {
        isInMessage = false;
        sent(MESSAGE_BYTES + message.length());
        sendQueued();
      }
      // Only reads leave values on the disk, but a stream may have carried writes too.
      case UNREADABLE -> {
        if (isStream) {
          call.end(Status.INTERNAL);
        } else {
          call.endForRetry();
        }
      }
      case FAILED -> call.end(Status.INTERNAL);
    }
  }

  /// Whether a long message is being sent.
  boolean isInMessage() {
    return isInMessage;
  }

  boolean hasStalled() {
    return (sender != null && sender.hasStalled(isStream))
        || (!held.isEmpty() && connection.all.isInTheWay(heldSince, true));
  }

  /// Returns all memory, because the stream is closed.
  void release() {
    isReleased = true;
    queue.clear();
    held.forEach(Hold::close);
    held.clear();
    if (awaited != null) {
      awaited.close();
    }
    if (sender != null) {
      sender.abort();
    }
  }
}
