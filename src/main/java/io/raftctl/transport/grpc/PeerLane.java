package io.raftctl.transport.grpc;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.netty.channel.Channel;
import io.raftctl.api.Address;
import io.raftctl.health.LinkFailure;
import io.raftctl.proto.v1.Arrived;
import io.raftctl.proto.v1.PeerBatch;
import io.raftctl.proto.v1.PeerGrpc;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.transport.Greeting;
import io.raftctl.transport.MessageCounts;
import io.raftctl.transport.PeerConnections;
import io.raftctl.transport.grpc.bypass.Bypass;
import io.raftctl.transport.grpc.bypass.PeerWriter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// A queue of messages to one peer, with its connection.
///
/// Any thread may call [#offer], [#wake] and [#addressReported]. Everything else runs on the
/// [IoThread], except the resolution of names. [#connect] or the first message opens a connection.
/// It is closed when it fails, when the peer refuses it, or when the peer has not answered for too
/// long. The queued messages are then dropped: Raft repeats those that still matter, and old
/// messages would only delay them. The next attempt to connect follows after [#BACKOFF_MILLIS_MAX]
/// at most, or after a second if the peer has refused the connection. It resolves the name again or
/// uses the address that the peer has sent.
///
/// gRPC's own reconnection is not used: it waits up to two minutes between attempts, but a peer
/// that returns must get messages within an election timeout.
final class PeerLane {
  static final long BACKOFF_MILLIS_MAX = 150;

  private static final long BACKOFF_MILLIS_MIN = 25;
  private static final long BACKOFF_MILLIS_REFUSED = 1000;
  private static final long ASK_INTERVAL_NANOS = Duration.ofMillis(250).toNanos();

  /// The interval between measurements of the round trip if there are no messages to send.
  private static final long IDLE_ASK_INTERVAL_NANOS = Duration.ofSeconds(5).toNanos();

  /// The number of measurements right after connecting. The first one mostly reflects two processes
  /// that have just started.
  private static final int FIRST_ASKS = 3;

  /// The largest size of a batch of several messages. It is small, because a batch is delivered
  /// only when all of it has arrived, and a new connection over a long distance is slow.
  private static final long BATCH_BYTES_MAX = 256 << 10;

  private final GrpcTransport transport;
  private final NodeId peer;
  private final Address address;
  private final SendQueue outbox;

  /// Whether this lane measures round trips, and reports each contact. On the lane with large
  /// messages, the measurement would mostly reflect their size.
  private final boolean times;

  private final PeerContact contact;

  /// The address that the peer has sent, if it differs from `address`.
  private volatile @Nullable Address reported;

  private final AtomicBoolean awake = new AtomicBoolean();

  // The fields from here on belong to the I/O thread.
  private State state = State.IDLE;
  private @Nullable Stream stream;

  /// The address to which `stream` is connected.
  private Address reached;

  /// Whether the next attempt uses the address that the peer has sent.
  private boolean triesReported;

  private long backoffMillis = BACKOFF_MILLIS_MIN;

  private enum State {
    /// Nothing to send, no connection.
    IDLE,
    /// The name is being resolved.
    RESOLVING,
    /// `stream` exists; it may still be connecting.
    STREAMING,
    /// The last attempt failed a moment ago.
    BACKING_OFF,
    CLOSED
  }

  PeerLane(GrpcTransport transport, NodeId peer, Address address, SendQueue outbox, boolean times) {
    this.transport = transport;
    this.peer = peer;
    this.address = address;
    this.reached = address;
    this.outbox = outbox;
    this.times = times;
    this.contact = new PeerContact(peer, transport.log);
  }

  /// The failures and answers on this lane.
  PeerContact contact() {
    return contact;
  }

  /// Queues the message and sends it soon. Drops it if the queue is full or the link is cut.
  void offer(Message message) {
    if (transport.faults.cutsTo(peer)) {
      transport.traffic.droppedByFault().increment();
      return;
    }
    if (!outbox.offer(message)) {
      transport.traffic.droppedByQueue().increment();
    }
    wake();
  }

  /// Takes the address that the peer has sent. Attempts alternate between that one and `address`.
  /// If the peer confirms `address`, a connection to another address is closed.
  void addressReported(Address other) {
    if (!other.equals(address)) {
      reported = other;
    } else if (reported != null) {
      reported = null;
      transport.io.execute(this::leaveOther);
    }
  }

  private void leaveOther() {
    if (stream != null && reported == null && !reached.equals(address)) {
      fail(backoffMillis);
    }
  }

  private Address nextAddress() {
    Address there = reported;
    return triesReported && there != null ? there : address;
  }

  /// Sends the queued messages soon. Many calls in a row cause one task.
  void wake() {
    if (awake.compareAndSet(false, true)) {
      transport.io.execute(this::drain);
    }
  }

  /// Opens a connection before the first message.
  void connect() {
    if (state == State.IDLE) {
      state = State.RESOLVING;
      Address next = nextAddress();
      Thread.ofVirtual().name("resolve " + next).start(() -> resolve(next));
    }
  }

  /// Asks the peer for an answer now.
  void probe() {
    if (stream == null) {
      connect();
    } else {
      stream.isProbing = true;
      stream.drain();
    }
  }

  private void resolve(Address next) {
    try {
      InetSocketAddress resolved = Channels.resolve(next);
      transport.io.execute(() -> open(resolved, next));
    } catch (IOException unknownHost) {
      transport.io.execute(
          () -> lose(next, new LinkFailure(LinkFailure.Cause.DNS, "its name does not resolve")));
    }
  }

  private void open(InetSocketAddress resolved, Address next) {
    if (state == State.RESOLVING) {
      state = State.STREAMING;
      reached = next;
      Stream opened = new Stream(resolved);
      stream = opened;
      opened.start();
      leaveOther(); // Meanwhile the peer may have sent its address.
    }
  }

  private void drain() {
    awake.set(false);
    if (stream != null) {
      stream.drain();
    } else if (!outbox.isEmpty()) {
      connect();
    }
  }

  /// Fails because the peer cannot be reached at this address.
  private void lose(Address tried, LinkFailure failure) {
    transport.traffic.of(peer).failures().increment();
    contact.failed(tried, failure.detail(), System.nanoTime());
    if (times && state != State.CLOSED) {
      transport.traffic.linkFailed(peer, failure);
      transport.observer.contacted(peer, null);
    }
    fail(backoffMillis);
  }

  /// Closes the connection, and drops the waiting messages.
  private void fail(long retryMillis) {
    if (state == State.CLOSED) {
      return;
    }
    abandon();
    triesReported = !triesReported;
    state = State.BACKING_OFF;
    transport.traffic.droppedByQueue().add(outbox.clear());
    backoffMillis = Math.min(BACKOFF_MILLIS_MAX, backoffMillis * 2);
    transport.io.schedule(Duration.ofMillis(retryMillis), this::retry);
  }

  private void retry() {
    if (state == State.BACKING_OFF) {
      state = State.IDLE;
      drain();
    }
  }

  /// Replaces a connection for which this node has shown an earlier certificate. The peer closes it
  /// once it no longer trusts the authority of that certificate. The old connection is used until
  /// the peer has accepted the new one, so that heartbeats are not delayed. If no new connection
  /// can be opened, the old one is closed only if this node no longer trusts the peer's authority.
  private void renew() {
    Stream old = stream;
    if (old != null
        && !old.renewing
        && old.certificate != Channels.certificate(transport.sender.identity())) {
      old.renewing = true;
      replaceWhenReady(old, new Stream(old.address));
    }
  }

  private void replaceWhenReady(Stream old, Stream next) {
    ConnectivityState now = next.channel.getState(true);
    if (stream != old || now == ConnectivityState.TRANSIENT_FAILURE) {
      next.channel.shutdownNow();
      old.renewing = false; // The next check tries again.
      if (stream == old && old.isDistrusted()) {
        fail(backoffMillis); // The next attempt to connect reports the reason.
      }
    } else if (now == ConnectivityState.READY) {
      stream = next;
      next.start();
      old.finish();
    } else {
      next.channel.notifyWhenStateChanged(
          now, () -> transport.io.execute(() -> replaceWhenReady(old, next)));
    }
  }

  /// Closes the connection of a peer that accepts connections but does not answer.
  ///
  /// @return whether the connection was closed
  boolean check(long nowNanos, long silenceNanosMax) {
    renew();
    boolean silent = stream != null && stream.silentNanos(nowNanos) > silenceNanosMax;
    if (silent) {
      lose(reached, LinkFailure.NO_ANSWER);
    }
    return silent;
  }

  void close() {
    state = State.CLOSED;
    transport.traffic.clocks().forget(peer);
    abandon();
    outbox.clear();
  }

  private void abandon() {
    if (stream != null) {
      Stream abandoned = stream;
      stream = null;
      abandoned.channel.shutdownNow();
    }
  }

  /// The next messages up to the size limit, or null if there are none. The link may have been cut
  /// since they were queued, so each one is checked again.
  private PeerBatch.@Nullable Builder nextBatch() {
    PeerBatch.Builder batch = transport.batchTo(peer);
    long bytesLeft = BATCH_BYTES_MAX;
    while (true) {
      // A message above the limit travels alone.
      Message message = outbox.poll(bytesLeft == BATCH_BYTES_MAX ? Long.MAX_VALUE : bytesLeft);
      if (message == null) {
        return batch.getMessagesCount() == 0 ? null : batch;
      }
      if (transport.faults.cutsTo(peer)) {
        transport.traffic.droppedByFault().increment();
      } else {
        batch.addMessages(MessageCodec.encode(message));
        bytesLeft -= MessageCodec.sizeOf(message);
      }
    }
  }

  /// One connection to the peer. Its callbacks have no effect after the lane has dropped it.
  private final class Stream implements ClientResponseObserver<PeerBatch, Arrived> {
    private final InetSocketAddress address;
    private final int certificate = Channels.certificate(transport.sender.identity());
    private final ManagedChannel channel;
    private @Nullable ClientCall<PeerBatch, Arrived> call;
    private @Nullable ClientCallStreamObserver<PeerBatch> requests;

    private volatile @Nullable Channel socket;

    /// Null until gRPC has opened the call, and if the [Bypass] is off.
    private @Nullable PeerWriter writer;

    /// Whether a connection with a newer certificate is being opened.
    private boolean renewing;

    private long asks;

    /// The number of answered measurements.
    private long answered;

    /// The last greeting that this node has sent. The next field is the peer's.
    private @Nullable Greeting sentGreeting;

    private @Nullable Greeting peerGreeting;

    /// Whether the next measurement is due at once.
    private boolean isProbing;

    /// The start of the measurement that is not answered yet; 0 if there is none.
    private long askedNanos;

    /// The start of the last measurement.
    private long lastAskNanos = System.nanoTime() - ASK_INTERVAL_NANOS;

    /// The time at which the connection stopped accepting messages; 0 if it accepts them.
    private long stuckNanos;

    Stream(InetSocketAddress address) {
      this.address = address;
      this.channel =
          Channels.open(
              transport.io, address, transport.sender.identity(), opened -> socket = opened);
    }

    @SuppressWarnings("CheckReturnValue") // The request side comes through beforeStart().
    void start() {
      ClientCall<PeerBatch, Arrived> started =
          channel.newCall(PeerGrpc.getDeliverMethod(), CallOptions.DEFAULT);
      call = started;
      ClientCalls.asyncBidiStreamingCall(started, this);
      drain();
    }

    /// Whether the peer has shown a certificate of an authority that is no longer trusted.
    boolean isDistrusted() {
      return call != null
          && Channels.isDistrusted(call.getAttributes(), transport.sender.identity());
    }

    /// Closes the connection once the peer has all messages.
    void finish() {
      if (requests != null) {
        requests.onCompleted();
      }
      channel.shutdown();
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<PeerBatch> requestStream) {
      requests = requestStream;
      requestStream.setOnReadyHandler(this::drain);
    }

    void drain() {
      if (stream != this || requests == null) {
        return;
      }
      if (Bypass.IS_ON && writer == null && socket != null && requests.isReady()) {
        writer = new PeerWriter(socket);
      }
      while (writer == null ? !Bypass.IS_ON && requests.isReady() : writer.isReady()) {
        stuckNanos = 0;
        PeerBatch.Builder batch = nextBatch();
        // It is read after the messages, so that it is at least as new as they are.
        Greeting greeting =
            transport.sender.greeting().get().withProof(transport.sender.proof().apply(peer));
        boolean introduced = greeting.equals(sentGreeting);
        boolean silent = introduced && !isToAsk(IDLE_ASK_INTERVAL_NANOS);
        if (batch == null && (silent || !transport.mayIntroduceItself(peer))) {
          return;
        }
        // A node without messages must introduce itself too, so that its peers know its address.
        batch = batch == null ? transport.batchTo(peer) : batch;
        transport.traffic.sent().add(batch.getMessagesCount());
        if (!introduced) {
          batch = GreetingCodec.encode(greeting, batch);
          sentGreeting = greeting;
        }
        PeerBatch whole = asking(batch).build();
        transport.traffic.of(peer).sentBytes().add(whole.getSerializedSize());
        if (writer == null) {
          requests.onNext(whole);
        } else {
          writer.send(whole, this::sent);
        }
      }
      if (stuckNanos == 0 && !outbox.isEmpty()) {
        stuckNanos = System.nanoTime();
      }
    }

    private void sent() {
      if (!outbox.isEmpty()) {
        wake();
      }
    }

    private PeerBatch.Builder asking(PeerBatch.Builder batch) {
      if (isToAsk(ASK_INTERVAL_NANOS)) {
        askedNanos = System.nanoTime();
        lastAskNanos = askedNanos;
        isProbing = false;
        batch.setAsk(++asks);
      }
      return batch;
    }

    private boolean isToAsk(long intervalNanos) {
      boolean isDue = isProbing || (times && answered < FIRST_ASKS);
      return askedNanos == 0 && (isDue || System.nanoTime() - lastAskNanos >= intervalNanos);
    }

    long silentNanos(long now) {
      long byAsk = askedNanos == 0 ? 0 : now - askedNanos;
      long byQueue = stuckNanos == 0 ? 0 : now - stuckNanos;
      return Math.max(byAsk, byQueue);
    }

    @Override
    public void onNext(Arrived arrived) {
      if (stream == this && arrived.hasReceiver()) {
        try {
          peerGreeting = GreetingCodec.decode(arrived.getReceiver());
        } catch (IllegalArgumentException malformed) {
          lose(reached, new LinkFailure(LinkFailure.Cause.OTHER_SERVER, "its answer is invalid"));
          return;
        }
        if (times && answered > 0) {
          probe(); // The next answer shows whether the peer still accepts this node.
        }
      } else if (stream == this && arrived.getAsk() == asks) {
        if (times) {
          transport.observer.contacted(
              peer, new PeerConnections.Response(reached, peerGreeting, null));
          Duration time = Duration.ofNanos(System.nanoTime() - askedNanos);
          transport.traffic.roundTrips().add(peer, time);
          transport.traffic.linkWorks(peer);
          if (arrived.getClockMillis() != 0) {
            transport.traffic.clocks().add(peer, arrived.getClockMillis(), time, System.nanoTime());
          }
          MessageCounts.OfPeer counts = transport.traffic.of(peer);
          counts.roundTrips().add(time.toNanos());
          long process = peerGreeting == null ? 0 : peerGreeting.process();
          counts.history().answered(process, time, System.nanoTime());
        }
        contact.answered(reached);

        answered++;
        askedNanos = 0;
        backoffMillis = BACKOFF_MILLIS_MIN;
        drain();
      }
    }

    @Override
    public void onError(Throwable error) {
      if (stream == this) {
        Status.Code code = Status.fromThrowable(error).getCode();
        boolean passes = code == Status.Code.UNAVAILABLE || code == Status.Code.CANCELLED;
        if (passes && !TlsRefusal.is(error)) {
          lose(reached, PeerContact.reason(error)); // The peer may be stopping or restarting.
        } else {
          contact.refused();
          transport.refused(peer, reached, peerGreeting, error);
          fail(BACKOFF_MILLIS_REFUSED);
        }
      }
    }

    @Override
    public void onCompleted() {
      if (stream == this) {
        lose(reached, new LinkFailure(LinkFailure.Cause.BROKEN, "it ends the connection"));
      }
    }
  }
}
