package io.raftctl.server.etcd;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.server.grpc.CallAccess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// A stream of requests to renew leases. The renewals run at the same time, and their replies come
/// in the order of the requests. While the client does not read its replies, no more requests are
/// taken. The stream ends if the client loses its permission.
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  private final BiConsumer<LeaseKeepAliveRequest, StreamObserver<LeaseKeepAliveResponse>> renewal;
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;

  /// Whether gRPC may deliver the next request. Only the handlers of the call use it, and they do
  /// not overlap.
  private boolean requested;

  // The fields below are guarded by this object, as are the replies to `client`.

  /// The requests without a reply on the stream, in their order.
  private final Deque<Renewal> pending = new ArrayDeque<>();

  private boolean clientDone;
  private boolean ended;

  /// @param renewal answers a single request with one reply or an error
  KeepAliveStream(
      BiConsumer<LeaseKeepAliveRequest, StreamObserver<LeaseKeepAliveResponse>> renewal,
      StreamObserver<LeaseKeepAliveResponse> client) {
    this.renewal = renewal;
    this.client = (ServerCallStreamObserver<LeaseKeepAliveResponse>) client;
    this.client.setOnCancelHandler(this::end);
    this.client.disableAutoRequest();
    this.client.setOnReadyHandler(this::requestNext);
    requested = true;
    this.client.request(1);
  }

  private void requestNext() {
    if (!requested && client.isReady()) {
      requested = true;
      client.request(1);
    }
  }

  private synchronized void end() {
    ended = true;
  }

  @Override
  public void onNext(LeaseKeepAliveRequest request) {
    Renewal reply = new Renewal();
    synchronized (this) {
      pending.addLast(reply);
    }
    try {
      CallAccess.checkAgain();
    } catch (StatusRuntimeException refusal) {
      reply.onError(refusal);
      return;
    }
    renewal.accept(request, reply);
    requested = false;
    requestNext();
  }

  @Override
  public void onError(Throwable error) {
    end();
  }

  @Override
  public synchronized void onCompleted() {
    clientDone = true;
    sendReplies();
  }

  /// Sends the replies that are next, and ends the stream after the last one or at an error.
  private void sendReplies() {
    while (!ended && !pending.isEmpty()) {
      Runnable sending = pending.getFirst().sending;
      if (sending == null) {
        return;
      }
      pending.removeFirst();
      sending.run();
    }
    if (clientDone && !ended) {
      ended = true;
      client.onCompleted();
    }
  }

  /// Takes the reply to one request.
  private final class Renewal implements StreamObserver<LeaseKeepAliveResponse> {
    /// Puts the reply or the error on the stream; null until it is there.
    private @Nullable Runnable sending;

    @Override
    public void onNext(LeaseKeepAliveResponse reply) {
      finish(() -> client.onNext(reply));
    }

    @Override
    public void onError(Throwable error) {
      finish(
          () -> {
            ended = true;
            client.onError(error);
          });
    }

    @Override
    public void onCompleted() {}

    private void finish(Runnable outcome) {
      synchronized (KeepAliveStream.this) {
        sending = outcome;
        sendReplies();
      }
    }
  }
}
