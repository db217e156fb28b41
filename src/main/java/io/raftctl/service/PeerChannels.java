package io.raftctl.service;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.StreamObserver;
import io.raftctl.api.Address;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connections to the ports of other nodes. A connection is kept for the next request, because a
/// new one costs two more round trips. A connection that fails is dropped, because gRPC would treat
/// its node as down for minutes.
///
/// A connection for which this node has shown an earlier certificate is replaced, because the other
/// node closes it once it no longer trusts the authority of that certificate. Requests use the old
/// connection until the other node has accepted the new one. If the certificates have expired, no
/// new connection can be opened, and the old one is the only one that works.
///
/// Any thread may call.
public final class PeerChannels implements AutoCloseable {
  /// The pause after a failed attempt to replace a connection.
  private static final Duration RENEWAL_PAUSE = Duration.ofSeconds(1);

  private final IoThread io;
  private final ConcurrentMap<Address, Kept> kept = new ConcurrentHashMap<>();

  private static final class Kept {
    private final InetSocketAddress resolved;

    /// The version of the certificate that this node shows ([Channels]).
    private final int certificate = Channels.certificate();

    private final ManagedChannel channel;

    /// Whether a connection with a newer certificate is being opened, or was refused a moment ago.
    private final AtomicBoolean renewing = new AtomicBoolean();

    /// The attributes of the connection, once it has carried a request.
    private volatile Attributes transport = Attributes.EMPTY;

    Kept(IoThread io, InetSocketAddress resolved) {
      this.resolved = resolved;
      this.channel = Channels.open(io, resolved);
    }

    boolean isReady() {
      return channel.getState(false) == ConnectivityState.READY;
    }
  }

  public PeerChannels(IoThread io) {
    this.io = io;
  }

  /// No node answered.
  public static final class NoAnswerException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Status status;
    private final boolean sent;

    private NoAnswerException(StatusRuntimeException cause, boolean sent) {
      super(cause);
      this.status = cause.getStatus();
      this.sent = sent;
    }

    /// The status that gRPC reports.
    public Status status() {
      return status;
    }

    /// Whether the request had left this node, so that the other node may have acted on it. The
    /// code of gRPC does not show it: it is UNAVAILABLE in both cases.
    public boolean sent() {
      return sent;
    }
  }

  /// Sends a request to the node at the address, and waits for the answer. If a kept connection
  /// fails before the time limit, the request is sent again over a new one, because the kept one
  /// may have died unnoticed. The request must therefore be safe to repeat.
  ///
  /// @throws StatusRuntimeException if a node refuses, with its own message ([NodeRefusal])
  /// @throws NoAnswerException if no node answers
  public <S extends AbstractStub<S>, T> T ask(
      Address address, Duration atMost, Function<Channel, S> service, Function<S, T> question)
      throws UnknownHostException, NoAnswerException {
    return ask(address, atMost, service, question, true);
  }

  /// Sends a request that must not arrive twice. So it is sent over a new connection only if it did
  /// not leave this node over the kept one. The rest is as in [#ask].
  public <S extends AbstractStub<S>, T> T askOnce(
      Address address, Duration atMost, Function<Channel, S> service, Function<S, T> question)
      throws UnknownHostException, NoAnswerException {
    return ask(address, atMost, service, question, false);
  }

  private <S extends AbstractStub<S>, T> T ask(
      Address address,
      Duration atMost,
      Function<Channel, S> service,
      Function<S, T> question,
      boolean repeatable)
      throws UnknownHostException, NoAnswerException {
    Deadline deadline = Deadline.after(atMost.toNanos(), TimeUnit.NANOSECONDS);
    Departure departure = new Departure();
    while (true) {
      Kept used = current(address);
      boolean wasReady = used != null && used.isReady();
      Kept asked = used == null ? open(address) : used;
      try {
        T answer =
            question.apply(
                service.apply(asked.channel).withDeadline(deadline).withInterceptors(departure));
        asked.transport = departure.transport;
        return answer;
      } catch (StatusRuntimeException e) {
        if (NodeRefusal.is(e)) {
          throw e;
        }
        failed(address, asked, wasReady, e);
        if (isLate(e) || used == null || (departure.seen && !repeatable)) {
          throw new NoAnswerException(e, departure.seen);
        }
      }
    }
  }

  /// Sends a request at most once, and returns without waiting for the answer.
  ///
  /// @param answer gets the answer, or one of the exceptions of [#ask], on any thread
  public <S extends AbstractStub<S>, T> void send(
      Address address,
      Deadline deadline,
      Function<Channel, S> service,
      BiConsumer<S, StreamObserver<T>> question,
      StreamObserver<T> answer) {
    Consumer<Kept> send =
        connection -> {
          Sent<T> sent = new Sent<>(address, connection, answer);
          S stub = service.apply(connection.channel).withDeadline(deadline);
          question.accept(stub.withInterceptors(sent.departure), sent);
        };
    Kept used = current(address);
    if (used != null) {
      send.accept(used);
      return;
    }
    Thread.ofVirtual()
        .name("resolve " + address)
        .start(
            () -> {
              try {
                send.accept(open(address));
              } catch (UnknownHostException e) {
                answer.onError(e);
              }
            });
  }

  /// A request that waits for its answer.
  private final class Sent<T> implements StreamObserver<T> {
    private final Departure departure = new Departure();
    private final Address address;
    private final Kept connection;
    private final boolean wasReady;
    private final StreamObserver<T> answer;

    Sent(Address address, Kept connection, StreamObserver<T> answer) {
      this.address = address;
      this.connection = connection;
      this.wasReady = connection.isReady();
      this.answer = answer;
    }

    @Override
    public void onNext(T message) {
      answer.onNext(message);
    }

    @Override
    public void onCompleted() {
      connection.transport = departure.transport;
      answer.onCompleted();
    }

    @Override
    public void onError(Throwable error) {
      if (error instanceof StatusRuntimeException failure && !NodeRefusal.is(failure)) {
        failed(address, connection, wasReady, failure);
        answer.onError(new NoAnswerException(failure, departure.seen));
      } else {
        answer.onError(error);
      }
    }
  }

  /// Drops the connection of a request without an answer. But opening a connection to a distant
  /// node can take most of the time, so one that was not ready before is kept after a timeout.
  private void failed(
      Address address, Kept connection, boolean wasReady, StatusRuntimeException failure) {
    if (!isLate(failure) || wasReady) {
      giveUp(address, connection);
    }
  }

  private static boolean isLate(StatusRuntimeException failure) {
    return failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /// The kept connection, unless there is none that works. Begins to replace one for which this
  /// node has shown an earlier certificate.
  private @Nullable Kept current(Address address) {
    Kept found = kept.get(address);
    if (found == null || found.certificate == Channels.certificate()) {
      return found;
    }
    if (!found.isReady()) {
      giveUp(address, found);
      return null;
    }
    if (found.renewing.compareAndSet(false, true)) {
      Kept next = new Kept(io, found.resolved);
      io.execute(() -> replaceWhenReady(address, found, next));
    }
    return found;
  }

  /// If no new connection can be opened, the old one is closed only if this node no longer trusts
  /// the authority of the other one.
  private void replaceWhenReady(Address address, Kept old, Kept next) {
    ConnectivityState now = next.channel.getState(true);
    if (now == ConnectivityState.IDLE || now == ConnectivityState.CONNECTING) {
      next.channel.notifyWhenStateChanged(
          now, () -> io.execute(() -> replaceWhenReady(address, old, next)));
    } else if (now == ConnectivityState.READY && kept.replace(address, old, next)) {
      old.channel.shutdown(); // Other requests may be using it.
    } else {
      next.channel.shutdownNow();
      if (Channels.isDistrusted(old.transport)) {
        giveUp(address, old); // The next request reports the reason.
      }
      io.schedule(RENEWAL_PAUSE, () -> old.renewing.set(false));
    }
  }

  private Kept open(Address address) throws UnknownHostException {
    Kept opened = new Kept(io, Channels.resolve(address));
    Kept other = kept.putIfAbsent(address, opened);
    if (other == null) {
      return opened;
    }
    opened.channel.shutdownNow();
    return other;
  }

  private void giveUp(Address address, Kept connection) {
    kept.remove(address, connection);
    connection.channel.shutdown(); // Other requests may be using it.
  }

  @Override
  public void close() {
    kept.values().forEach(it -> it.channel.shutdownNow());
    kept.clear();
  }

  /// Records whether a call was handed to an open connection, and to which one.
  private static final class Departure extends ClientStreamTracer.Factory
      implements ClientInterceptor {
    private volatile boolean seen;
    private volatile Attributes transport = Attributes.EMPTY;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return next.newCall(method, options.withStreamTracerFactory(this));
    }

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes connection, Metadata sentHeaders) {
          transport = connection;
          seen = true;
        }
      };
    }
  }
}
