package io.raftctl.service.store.lease;

import io.raftctl.service.ReplyStream;
import io.raftctl.service.RequestStream;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/// A stream of requests to renew leases. The renewals run at the same time, and their replies come
/// in the order of the requests. While the client does not read its replies, no more requests are
/// taken. The stream ends if a renewal fails, also because the client has lost its permission.
final class KeepAliveStream implements RequestStream<Long> {
  private final LongFunction<CompletableFuture<LeaseService.State>> renewal;
  private final ReplyStream<LeaseService.State> client;

  // The fields below are guarded by this object.

  /// The requests without a reply on the stream, in their order.
  private final Deque<CompletableFuture<LeaseService.State>> pending = new ArrayDeque<>();

  /// Whether the API may pass on the next request.
  private boolean isRequested = true;

  private boolean isClientDone;

  KeepAliveStream(
      LongFunction<CompletableFuture<LeaseService.State>> renewal,
      ReplyStream<LeaseService.State> client) {
    this.renewal = renewal;
    this.client = client;
  }

  @Override
  public synchronized void onRequest(Long lease) {
    CompletableFuture<LeaseService.State> reply = renewal.apply(lease);
    isRequested = false;
    pending.addLast(reply);
    var _ = reply.whenComplete((_, _) -> sendReplies());
    onReady();
  }

  @Override
  public synchronized void onReady() {
    if (!isRequested && client.isReady()) {
      isRequested = true;
      client.requestNext();
    }
  }

  @Override
  public synchronized void onLastRequest() {
    isClientDone = true;
    sendReplies();
  }

  @Override
  public void onCancel() {}

  private synchronized void sendReplies() {
    while (!pending.isEmpty() && pending.getFirst().isDone()) {
      CompletableFuture<LeaseService.State> reply = pending.removeFirst();
      if (reply.isCompletedExceptionally()) {
        client.end(reply.exceptionNow());
      } else {
        client.send(reply.resultNow());
      }
    }
    if (isClientDone && pending.isEmpty()) {
      client.end(null);
    }
  }
}
