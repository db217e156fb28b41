package io.raftctl.lab.testraft.grpc;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A call from one node to another one, which waits at the proxy. Its request can still be
/// delivered after the call has ended. Any thread may use it.
final class PeerCall {
  /// A call whose request or reply is held back fails after this time, because many programs set no
  /// deadline. It exceeds the usual election timeouts, so that late votes arrive.
  private static final Executor AFTER_TIMEOUT =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final String from;
  private final String to;
  private final String wireName;
  private final Metadata headers;
  private final byte[] request;

  /// Null after the end of the call.
  private @Nullable ServerCall<byte[], byte[]> caller;

  /// The deliveries that the other node has not answered yet. Their time is not limited.
  private int unanswered;

  PeerCall(
      String from, String to, ServerCall<byte[], byte[]> caller, Metadata headers, byte[] request) {
    this.from = from;
    this.to = to;
    this.wireName = caller.getMethodDescriptor().getFullMethodName();
    this.caller = caller;
    this.headers = headers;
    this.request = request;
  }

  String from() {
    return from;
  }

  String to() {
    return to;
  }

  String wireName() {
    return wireName;
  }

  byte[] request() {
    return request;
  }

  void startTimeout() {
    AFTER_TIMEOUT.execute(this::timeOut);
  }

  private synchronized void timeOut() {
    if (unanswered == 0) {
      fail();
    } else if (isOpen()) {
      startTimeout();
    }
  }

  void deliver(Channel channel, Consumer<RawCalls.Reply> onReply) {
    count(1);
    RawCalls.call(
        channel,
        wireName,
        headers,
        request,
        reply -> {
          count(-1);
          onReply.accept(reply);
        });
  }

  private synchronized void count(int change) {
    unanswered += change;
  }

  synchronized boolean isOpen() {
    return caller != null && !caller.isCancelled();
  }

  void fail() {
    finish(
        new RawCalls.Reply(
            Status.UNAVAILABLE.withDescription("cut off by test-raft"), new byte[0]));
  }

  /// Only the first reply reaches the caller.
  synchronized void finish(RawCalls.Reply reply) {
    if (caller == null) {
      return;
    }
    if (reply.status().isOk()) {
      caller.sendHeaders(new Metadata());
      caller.sendMessage(reply.message());
    }
    caller.close(reply.status(), new Metadata());
    caller = null;
  }
}
