package io.raftctl.server.etcd;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.service.ServedNode;
import io.raftctl.transport.grpc.IoThread;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Serves clients that require a leader, as in etcd. While this node knows no leader, their calls
/// are refused. Their streams end when it has known none for some time. The clients then ask
/// another node.
final class LeaderRequirement implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// Streams end after this many checks in a row without a leader. Most elections take less time.
  private static final int INTERVALS_WITHOUT_LEADER_MAX = 3;

  private final ServedNode served;
  private final Set<Stream<?, ?>> streams = ConcurrentHashMap.newKeySet();

  LeaderRequirement(ServedNode served) {
    this.served = served;
  }

  /// From now on, ends the streams when the leader is missing for too long. This stops when the
  /// thread is closed.
  void start(IoThread io) {
    look(io, 0);
  }

  /// @param missing the number of checks since there was a leader
  private void look(IoThread io, int missing) {
    io.schedule(
        INTERVAL,
        () -> {
          int now = served.node().status().leader() == null ? missing + 1 : 0;
          if (now >= INTERVALS_WITHOUT_LEADER_MAX) {
            streams.forEach(Stream::leaderLost);
          }
          look(io, now);
        });
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    if (!"true".equals(headers.get(HEADER))) {
      return next.startCall(call, headers);
    }
    if (served.node().status().leader() == null) {
      refuse(call);
      return new ServerCall.Listener<>() {};
    }
    if (call.getMethodDescriptor().getType().serverSendsOneMessage()) {
      return next.startCall(call, headers);
    }
    Stream<Q, A> stream = new Stream<>(call);
    streams.add(stream);
    return stream.listener(next.startCall(stream, headers));
  }

  private static void refuse(ServerCall<?, ?> call) {
    StatusRuntimeException refusal = EtcdError.NO_LEADER.toException();
    call.close(
        refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
  }

  /// A call that may end at any moment. Its service then gets the same signal as if the client had
  /// cancelled the call.
  private final class Stream<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private boolean closed;
    private volatile boolean lost;

    Stream(ServerCall<Q, A> call) {
      super(call);
    }

    synchronized void leaderLost() {
      if (!closed) {
        closed = true;
        lost = true;
        refuse(delegate());
      }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
      if (!closed) {
        super.sendHeaders(headers);
      }
    }

    @Override
    public synchronized void sendMessage(A message) {
      if (!closed) {
        super.sendMessage(message);
      }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
      if (!closed) {
        closed = true;
        super.close(status, trailers);
      }
    }

    @Override
    public boolean isCancelled() {
      return lost || super.isCancelled();
    }

    private ServerCall.Listener<Q> listener(ServerCall.Listener<Q> service) {
      return new SimpleForwardingServerCallListener<>(service) {
        @Override
        public void onCancel() {
          streams.remove(Stream.this);
          super.onCancel();
        }

        @Override
        public void onComplete() {
          streams.remove(Stream.this);
          if (lost) {
            super.onCancel();
          } else {
            super.onComplete();
          }
        }
      };
    }
  }
}
