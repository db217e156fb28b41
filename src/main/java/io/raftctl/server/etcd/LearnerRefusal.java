package io.raftctl.server.etcd;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.raftctl.service.ServedNode;
import java.util.Objects;

/// On a learner, refuses all streams and the calls that need the leader, as etcd does. Clients of
/// etcd then ask a voter.
///
/// The commands of raftctl send JSON, which this interceptor does not see, so they may ask
/// learners.
record LearnerRefusal(ServedNode served) implements ServerInterceptor {
  private static final Context.Key<Boolean> IS_LEARNER = Context.keyWithDefault("learner", false);

  /// Whether the current call must not be passed on to the leader, because this node is a learner.
  static boolean isCurrent() {
    return IS_LEARNER.get();
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!served.node().status().members().staysLearner(served.id())) {
      return next.startCall(call, headers);
    }
    if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
      StatusRuntimeException refusal = EtcdError.NOT_FOR_LEARNERS.toException();
      call.close(
          refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
      return new ServerCall.Listener<>() {};
    }
    return Contexts.interceptCall(
        Context.current().withValue(IS_LEARNER, true), call, headers, next);
  }
}
