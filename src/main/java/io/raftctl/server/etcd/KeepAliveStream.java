package io.raftctl.server.etcd;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.raftctl.proto.etcd.LeaseKeepAliveRequest;
import io.raftctl.proto.etcd.LeaseKeepAliveResponse;
import io.raftctl.server.grpc.CallAccess;
import java.util.function.BiConsumer;

/// A stream of requests to renew leases. Replies come in any order, and name their leases. While
/// the client does not read its replies, no more requests are taken. The stream ends if the client
/// loses its permission.
final class KeepAliveStream implements StreamObserver<LeaseKeepAliveRequest> {
  private final BiConsumer<LeaseKeepAliveRequest, StreamObserver<LeaseKeepAliveResponse>> renewal;
  private final ServerCallStreamObserver<LeaseKeepAliveResponse> client;

  /// Whether gRPC may deliver the next request. Only the handlers of the call use it, and they do
  /// not overlap.
  private boolean requested;

  // The fields below are guarded by this object, as are the replies to `client`.

  private int pending;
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
    synchronized (this) {
      pending++;
    }
    ReplySender reply = new ReplySender();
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
    completeIfDone();
  }

  private void completeIfDone() {
    if (clientDone && pending == 0 && !ended) {
      ended = true;
      client.onCompleted();
    }
  }

  /// Puts the reply to one request on the stream.
  private final class ReplySender implements StreamObserver<LeaseKeepAliveResponse> {
    @Override
    public void onNext(LeaseKeepAliveResponse reply) {
      synchronized (KeepAliveStream.this) {
        if (!ended) {
          client.onNext(reply);
        }
      }
    }

    @Override
    public void onError(Throwable error) {
      synchronized (KeepAliveStream.this) {
        if (!ended) {
          ended = true;
          client.onError(error);
        }
      }
    }

    @Override
    public void onCompleted() {
      synchronized (KeepAliveStream.this) {
        pending--;
        completeIfDone();
      }
    }
  }
}
