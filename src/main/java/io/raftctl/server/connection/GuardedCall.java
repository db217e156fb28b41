package io.raftctl.server.connection;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftctl.node.Cancellation;
import io.raftctl.service.budget.RequestMemory;

/// A call of a client as its service sees it. The service may send a [MessageView] in place of any
/// reply, and may end the call at any time.
public final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
  /// The status at the deadline of a client, in the words of etcd's clients.
  public static final Status PAST_DEADLINE =
      Status.DEADLINE_EXCEEDED.withDescription("context deadline exceeded");

  private final GrpcCall call;
  private final MethodDescriptor<Q, A> method;
  private final boolean isOfEtcd;

  /// @param replies takes each reply as a message of protobuf, or as a [LazyMessage]
  /// @param method the method as the service knows it
  GuardedCall(ServerCall<Q, A> replies, MethodDescriptor<Q, A> method, GrpcCall call) {
    super(replies);
    this.call = call;
    this.method = method;
    this.isOfEtcd = method.getFullMethodName().startsWith("etcdserverpb.");
  }

  public RequestMemory memory() {
    return call.memory();
  }

  public Cancellation cancellation() {
    return call.cancellation();
  }

  /// The code with which the call has ended, if the service has not ended it.
  public Status.Code abortCode() {
    return call.abortCode();
  }

  /// Counts a request for the metrics.
  void received(Object request) {
    if (isOfEtcd) {
      call.connection().all.etcdReceivedBytes().add(LazyMessage.lengthOf(request));
    }
  }

  @Override
  public MethodDescriptor<Q, A> getMethodDescriptor() {
    return method;
  }

  @Override
  @SuppressWarnings("unchecked") // The delegate knows lazy messages.
  public void sendMessage(A message) {
    Object reply = message instanceof MessageView ? LazyMessage.ofReply(message) : message;
    if (isOfEtcd) {
      call.connection().all.etcdSentBytes().add(LazyMessage.lengthOf(reply));
    }
    delegate().sendMessage((A) reply);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    call.afterRequest(() -> delegate().close(status, trailers));
  }
}
