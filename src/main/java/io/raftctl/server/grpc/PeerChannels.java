package io.raftctl.server.grpc;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.raftctl.api.Address;
import io.raftctl.security.TlsIdentity;
import io.raftctl.transport.grpc.Channels;
import io.raftctl.transport.grpc.IoThread;
import io.raftctl.transport.grpc.NodeRefusal;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Connections to the ports of other nodes. A connection is kept for the next request, because a
/// new one costs two more round trips. A connection that fails is dropped, because gRPC would treat
/// its node as down for minutes.
///
/// A connection for which this node has shown an earlier certificate is replaced, because the other
/// node closes it once it no longer trusts the authority of that certificate. That includes idle
/// connections, since a request may start just as one is closed. Requests use the old connection
/// until the other node has accepted the new one. If the certificates have expired, no new
/// connection can be opened, and the old one is the only one that works.
///
/// Any thread may call.
public final class PeerChannels implements AutoCloseable {
  /// The pause between attempts to replace a connection.
  private static final Duration RENEWAL_PAUSE = Duration.ofSeconds(1);

  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

  private final IoThread io;
  private final @Nullable TlsIdentity identity;
  private final ConcurrentMap<Address, Kept> kept = new ConcurrentHashMap<>();
  private volatile boolean isClosed;

  private final class Kept {
    private final InetSocketAddress resolved;

    /// The version of the certificate that this node shows ([Channels]).
    private final int certificate = Channels.certificate(identity);

    private final ManagedChannel channel;

    /// Whether a connection with a newer certificate is being opened, or was refused a moment ago.
    private final AtomicBoolean renewing = new AtomicBoolean();

    /// The attributes of the connection, once it has carried a request.
    private volatile Attributes transport = Attributes.EMPTY;

    private volatile long answeredNanos = System.nanoTime();

    /// The threads that are starting a call, and one more until the connection is retired.
    private final AtomicInteger users = new AtomicInteger(1);

    private final AtomicBoolean isRetired = new AtomicBoolean();

    Kept(InetSocketAddress resolved) {
      this.resolved = resolved;
      this.channel = Channels.open(io, resolved, identity);
    }

    boolean isReady() {
      return channel.getState(false) == ConnectivityState.READY;
    }

    /// Keeps the channel open until [#release].
    ///
    /// @return false if it is too late for that
    boolean acquire() {
      return users.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    void release() {
      if (users.decrementAndGet() == 0) {
        channel.shutdown();
      }
    }

    /// Closes the connection after its requests. gRPC waits only for calls that have started: one
    /// that is starting would fail, and look as if it had been sent.
    void retire() {
      if (isRetired.compareAndSet(false, true)) {
        release();
      }
    }
  }

  /// @param identity null if this node sends plain text
  public PeerChannels(IoThread io, @Nullable TlsIdentity identity) {
    this.identity = identity;
    this.io = io;
    if (identity != null) {
      renewAll();
    }
  }

  private void renewAll() {
    if (!isClosed) {
      kept.keySet().forEach(this::current);
      io.schedule(RENEWAL_PAUSE, this::renewAll);
    }
  }

  /// No node answered.
  public static final class NoAnswerException extends Exception {
    private final Status status;
    private final boolean sent;

    private NoAnswerException(Status status, boolean sent) {
      super(status.toString(), null, false, false);
      this.status = status;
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

  /// The requests of one call, each of which gets one reply.
  ///
  /// @param result makes the result of the call from all replies
  public record Rpc<Q, A, R>(
      MethodDescriptor<Q, A> method, List<Q> requests, Function<List<A>, R> result) {
    public static <Q, A> Rpc<Q, A, A> of(MethodDescriptor<Q, A> method, Q request) {
      return new Rpc<>(method, List.of(request), List::getFirst);
    }

    public static <Q, A> Rpc<Q, A, List<A>> ofAll(MethodDescriptor<Q, A> method, List<Q> requests) {
      return new Rpc<>(method, requests, replies -> replies);
    }
  }

  /// Sends one request to the node at the address, and returns without waiting for its one reply.
  ///
  /// A kept connection may have died unnoticed. If it fails before the time limit, the request is
  /// sent again over a new one, provided that it is repeatable or has not left this node.
  ///
  /// @param isRepeatable whether the request may safely arrive twice
  /// @return cancelling it cancels the call, and drops a request that still waits for its
  ///   connection. It fails with a [StatusRuntimeException] if a node refuses ([NodeRefusal]), and
  ///   with a [NoAnswerException] if no node answers
  public <Q, A> CompletableFuture<A> call(
      Address address,
      MethodDescriptor<Q, A> method,
      Q request,
      Metadata headers,
      Duration timeout,
      boolean isRepeatable) {
    Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<A> result = new CompletableFuture<>();
    start(
        new Call<>(
            address,
            Rpc.of(method, request),
            headers,
            deadline,
            isRepeatable,
            new Departure(),
            result));
    return result;
  }

  /// Whether a request to the address would leave at once.
  public boolean isConnected(Address address) {
    Kept connection = current(address);
    return connection != null && connection.isReady();
  }

  /// Opens a connection, unless there is one.
  ///
  /// @return completes once [#isConnected] holds, the attempt has failed, or the time is over
  public CompletableFuture<Void> connect(Address address, Duration timeout) {
    Kept found = current(address);
    if (found != null && found.isReady()) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> ended = new CompletableFuture<>();
    io.schedule(timeout, () -> ended.complete(null));
    Thread.ofVirtual()
        .name("resolve " + address)
        .start(() -> {
          try {
            Kept opened = found == null ? open(address) : found;
            io.execute(() -> awaitAttempt(address, opened, ended));
          } catch (UnknownHostException e) {
            ended.complete(null);
          }
        });
    return ended;
  }

  private void awaitAttempt(Address address, Kept connection, CompletableFuture<Void> ended) {
    ConnectivityState now = connection.channel.getState(true);
    if (now == ConnectivityState.IDLE || now == ConnectivityState.CONNECTING) {
      connection.channel.notifyWhenStateChanged(
          now, () -> io.execute(() -> awaitAttempt(address, connection, ended)));
      return;
    }
    if (now != ConnectivityState.READY) {
      giveUp(address, connection);
    }
    ended.complete(null);
  }

  /// Like [#call], but the request is sent at once or never.
  public <R> CompletableFuture<R> callIfConnected(
      Address address, Rpc<?, ?, R> rpc, Metadata headers, Duration timeout) {
    Kept connection = current(address);
    if (connection == null || !connection.isReady()) {
      return CompletableFuture.failedFuture(new NoAnswerException(Status.UNAVAILABLE, false));
    }
    Deadline deadline = Deadline.after(timeout.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<R> result = new CompletableFuture<>();
    send(
        new Call<>(address, rpc, headers, deadline, false, new Departure(), result),
        connection,
        false);
    return result;
  }

  private record Call<Q, A, R>(
      Address address,
      Rpc<Q, A, R> rpc,
      Metadata headers,
      Deadline deadline,
      boolean isRepeatable,
      Departure departure,
      CompletableFuture<R> result) {}

  private void start(Call<?, ?, ?> call) {
    Kept used = current(call.address);
    if (used != null) {
      send(call, used, true);
      return;
    }
    Thread.ofVirtual()
        .name("resolve " + call.address)
        .start(() -> {
          try {
            send(call, open(call.address), false);
          } catch (UnknownHostException e) {
            Status unknown = Status.UNAVAILABLE.withDescription("its name cannot be resolved");
            call.result.completeExceptionally(new NoAnswerException(unknown.withCause(e), false));
          }
        });
  }

  /// @param mayReconnect whether a failure may be followed by an attempt over a new connection
  private <Q, A, R> void send(Call<Q, A, R> call, Kept connection, boolean mayReconnect) {
    if (call.result.isCancelled()) {
      return;
    }
    boolean wasReady = connection.isReady();
    if (!connection.acquire()) {
      Status closed = Status.UNAVAILABLE.withDescription("the connection was closed");
      failed(call, closed.asRuntimeException(), connection, mayReconnect, wasReady);
      return;
    }
    CallOptions options =
        CallOptions.DEFAULT
            .withDeadline(call.deadline)
            .withStreamTracerFactory(call.departure)
            .withMaxInboundMessageSize(Integer.MAX_VALUE);
    // In the context of a client's call, the end of that call would cancel this one.
    Context outer = Context.ROOT.attach();
    long sentNanos = System.nanoTime();
    try {
      ClientCall<Q, A> attempt = connection.channel.newCall(call.rpc.method, options);
      List<A> replies = new ArrayList<>(call.rpc.requests.size());
      Metadata copy = new Metadata();
      copy.merge(call.headers);
      attempt.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(A reply) {
              connection.transport = call.departure.transport;
              connection.answeredNanos = System.nanoTime();
              replies.add(reply);
              if (replies.size() == call.rpc.requests.size()) {
                call.result.complete(call.rpc.result.apply(List.copyOf(replies)));
              }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (!call.result.isDone()) {
                failed(
                    call, status.asRuntimeException(trailers), connection, mayReconnect, wasReady);
              }
            }
          },
          copy);
      attempt.request(call.rpc.requests.size() + 1);
      call.rpc.requests.forEach(attempt::sendMessage);
      attempt.halfClose();
      var _ =
          call.result.whenComplete((_, _) -> {
            if (call.result.isCancelled()) {
              attempt.cancel("the client has given up", null);
              if (wasReady && isSilent(connection, sentNanos)) {
                giveUp(call.address, connection);
              }
            }
          });
    } finally {
      Context.ROOT.detach(outer);
      connection.release();
    }
  }

  /// Clients that give up early would otherwise keep a dead connection in use.
  private static boolean isSilent(Kept connection, long sinceNanos) {
    return connection.answeredNanos - sinceNanos < 0
        && System.nanoTime() - sinceNanos > SILENCE_MAX.toNanos();
  }

  /// Drops the connection of a request without an answer. But opening a connection to a distant
  /// node can take most of the time, so one that was not ready before is kept after a timeout.
  private void failed(
      Call<?, ?, ?> call,
      StatusRuntimeException failure,
      Kept connection,
      boolean mayReconnect,
      boolean wasReady) {
    if (NodeRefusal.is(failure)) {
      call.result.completeExceptionally(failure);
      return;
    }
    boolean isLate = failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED;
    if (!isLate || wasReady) {
      giveUp(call.address, connection);
    }
    if (isLate || !mayReconnect || (call.departure.seen && !call.isRepeatable)) {
      call.result.completeExceptionally(
          new NoAnswerException(failure.getStatus(), call.departure.seen));
    } else {
      start(call);
    }
  }

  /// The kept connection, unless there is none that works. Begins to replace one for which this
  /// node has shown an earlier certificate.
  private @Nullable Kept current(Address address) {
    Kept found = kept.get(address);
    if (found == null || found.certificate == Channels.certificate(identity)) {
      return found;
    }
    if (!found.isReady()) {
      giveUp(address, found);
      return null;
    }
    if (found.renewing.compareAndSet(false, true)) {
      Kept next = new Kept(found.resolved);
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
      old.retire();
    } else {
      next.channel.shutdownNow();
      if (Channels.isDistrusted(old.transport, identity)) {
        giveUp(address, old); // The next request reports the reason.
      }
      io.schedule(RENEWAL_PAUSE, () -> old.renewing.set(false));
    }
  }

  private Kept open(Address address) throws UnknownHostException {
    Kept opened = new Kept(Channels.resolve(address));
    Kept other = kept.putIfAbsent(address, opened);
    if (other == null) {
      return opened;
    }
    opened.channel.shutdownNow();
    return other;
  }

  private void giveUp(Address address, Kept connection) {
    kept.remove(address, connection);
    connection.retire();
  }

  @Override
  public void close() {
    isClosed = true;
    kept.values().forEach(it -> it.channel.shutdownNow());
    kept.clear();
  }

  /// Records whether a call was handed to an open connection, and to which one.
  private static final class Departure extends ClientStreamTracer.Factory {
    private volatile boolean seen;
    private volatile Attributes transport = Attributes.EMPTY;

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
