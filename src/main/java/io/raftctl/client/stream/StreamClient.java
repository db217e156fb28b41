package io.raftctl.client.stream;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Endpoints;
import io.raftctl.client.Outcome;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.logic.LeaderSearch.Found;
import io.raftctl.proto.v1.CommandBatch;
import io.raftctl.proto.v1.CommandOutcome;
import io.raftctl.proto.v1.CommandRequest;
import io.raftctl.proto.v1.Done;
import io.raftctl.proto.v1.OutcomeBatch;
import io.raftctl.proto.v1.Refused;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends many commands on one stream to the leader, and follows the leader.
/// - **Each request has one outcome**, which its callback gets once, within the timeout. Outcomes
///   arrive in any order.
/// - **Retries.** If a stream breaks or a node does not answer, the requests without an outcome are
///   sent on the next stream under the same request ids, and the cluster applies them once. A
///   request ends as [Outcome.Indeterminate] only if it may have been accepted and the client stops
///   trying, for example because the time of the request is over.
/// - **Order.** Of two commands that are done, the one that was submitted first comes first in the
///   log, because each names its predecessor. An indeterminate command has no place: it may enter
///   the log later, after commands that were submitted after it. If the order matters, use a client
///   that [stops][#stoppingAtFirstFailure] at that point.
///
/// Any thread may submit, and none waits: with more than [#PENDING_MAX] requests, further ones are
/// refused. A single event loop does the work and calls the callbacks, which must not wait. Only a
/// request that is refused at once gets its callback on the submitting thread.
public final class StreamClient implements AutoCloseable {
  /// How many requests may be without an outcome at once.
  public static final int PENDING_MAX = 1 << 16;

  private static final Problem CANCELLED =
      new Problem(
          ErrorCode.CANCELLED,
          "the request was cancelled, and will never be applied",
          "submit the command again, if it is still wanted");

  private static final int BATCH_MAX = 512;
  private static final long SWEEP_MILLIS = 20;
  private static final long PAUSE_MILLIS_MIN = 20;
  private static final int PAUSE_DOUBLED_MAX = 2;

  private final ClusterClient cluster;
  private final Duration timeout;
  private final boolean stopsAtFirstFailure;

  private final MultiThreadIoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("stream client", true), NioIoHandler.newFactory());
  private final EventLoop loop = group.next();

  private record Submitted(byte[] command, boolean readOnly, Consumer<? super Outcome> done) {}

  private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicInteger pending = new AtomicInteger();

  // The following fields belong to the event loop.
  private final InFlight inFlight = new InFlight();

  private ClientSession session = new ClientSession();
  private long lastSequence;

  /// Whether the session has expired. A new one begins as soon as no outcome is unknown.
  private boolean sessionExpired;

  private final StreamTimeouts timeouts;

  private @Nullable StreamConnection connection;

  /// Whether a search for the leader is running or scheduled.
  private boolean searching;

  /// Whether to leave the current node once all its requests have an outcome. This is set if the
  /// node does not know an outcome or does not report it in time, because the node may be isolated.
  private boolean leaving;

  private boolean closed;

  /// Whether nothing more may be sent, because a command was not done.
  private boolean stopped;

  /// The target of the last stream. All later ones go to the same cluster.
  private @Nullable Found target;

  /// The leader that a node has named since then.
  private @Nullable Address hint;

  /// Searches since the last command was done.
  private int fruitless;

  /// Why the last attempt to send requests failed, for the error of a request that times out.
  private String reason = "no request was sent";

  /// The reason why the outcome of the last try is unknown; null after the next success.
  private @Nullable String doubt;

  private final StreamConnection.Listener listener =
      new StreamConnection.Listener() {
        @Override
        public void onReady() {
          pump();
        }

        @Override
        public void onOutcomes(OutcomeBatch outcomes) {
          timeouts.restart(System.nanoTime());
          outcomes.getOutcomesList().forEach(StreamClient.this::onOutcome);
          pump();
        }

        @Override
        public void onClosed(String why) {
          connection = null;
          reason = why;
          inFlight.lose();
          pump();
        }

        @Override
        public void onRefused(Problem refusal) {
          connection = null;
          inFlight.refuseAll();
          abandon(refusal);
        }
      };

  /// @param timeout how long a request may take in all
  public StreamClient(Endpoints endpoints, Duration timeout) {
    this(endpoints, timeout, false);
  }

  /// A client for commands that build on each other. After the first outcome that is not
  /// [Outcome.Done], it sends nothing more, and the unsent requests end as [Outcome.NotApplied].
  public static StreamClient stoppingAtFirstFailure(Endpoints endpoints, Duration timeout) {
    return new StreamClient(endpoints, timeout, true);
  }

  private StreamClient(Endpoints endpoints, Duration timeout, boolean stopsAtFirstFailure) {
    this.cluster = new ClusterClient(endpoints, timeout);
    this.timeout = timeout;
    this.stopsAtFirstFailure = stopsAtFirstFailure;
    this.timeouts = new StreamTimeouts(timeout);
    var _ =
        loop.scheduleWithFixedDelay(this::pump, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Submits a command.
  ///
  /// @param command not changed afterwards
  public void submit(byte[] command, Consumer<? super Outcome> done) {
    enqueue(new Submitted(command, false, done));
  }

  /// Reads linearizably; keeps no order with the commands.
  public void read(byte[] command, Consumer<? super Outcome> done) {
    enqueue(new Submitted(command, true, done));
  }

  /// Ends the requests without an outcome: as indeterminate if they may have been accepted, else as
  /// not applied. Waits for the end of the event loop, because a running loop would delay the exit
  /// of the process. A callback must not call it. If each callback submits another request, the
  /// loop never ends.
  @Override
  public void close() {
    if (group.isShuttingDown()) {
      return; // Closed before.
    }
    var _ = onLoop(this::closeNow); // Has no effect if the loop has ended.
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private void enqueue(Submitted request) {
    if (request.command().length > CommandSize.BYTES_MAX) {
      request
          .done()
          .accept(new Outcome.NotApplied(RequestId.NONE, Problem.tooLarge(CommandSize.BYTES_MAX)));
      return;
    }
    if (pending.incrementAndGet() > PENDING_MAX) {
      pending.decrementAndGet();
      request.done().accept(notApplied(RequestId.NONE, "too many requests are under way"));
      return;
    }
    submitted.add(request);
    if (scheduled.compareAndSet(false, true) && !onLoop(this::drain)) {
      refuseSubmitted();
    }
  }

  /// Takes over all requests that were submitted since the last call, and sends them if possible.
  private void drain() {
    scheduled.set(false);
    if (closed) {
      refuseSubmitted();
      return;
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      lastSequence++;
      inFlight.add(
          new StreamRequest(lastSequence, next.command(), next.readOnly(), deadline, next.done()));
    }
    pump();
  }

  /// Makes all progress that is possible now.
  private void pump() {
    if (closed) {
      return;
    }
    expire();
    if (stopped) {
      abandonUnsent("an earlier command was not done");
    }
    if (connection != null && mustLeave(connection)) {
      connection.close();
      connection = null;
      inFlight.lose();
    }
    if (connection == null) {
      leaving = false;
      inFlight.rewind();
      renewExpired();
      if (!searching && inFlight.hasUnsent()) {
        search();
      }
    } else if (!leaving) {
      send(connection);
    }
  }

  /// A request can have been applied in the expired session only if its outcome is unknown.
  private void renewExpired() {
    if (sessionExpired && !inFlight.hasDoubtful()) {
      sessionExpired = false;
      session = new ClientSession();
      hint = null; // The new session needs a committed index, which only a search learns.
      inFlight.renew();
    }
  }

  private boolean mustLeave(StreamConnection current) {
    return inFlight.isSettled()
        ? leaving || inFlight.isHeld() || (current.isConnecting() && isSilent())
        : isSilent();
  }

  private boolean isSilent() {
    return timeouts.isOver(System.nanoTime());
  }

  private void send(StreamConnection ready) {
    while (ready.isReady()) {
      long settledBelow = inFlight.settledBelow();
      boolean first = inFlight.isSettled();
      // A node answers only whole batches. Small ones show early that a distant node works.
      List<InFlight.Sending> sendings = inFlight.take(BATCH_MAX, CommandSize.SMALL_BYTES_MAX);
      if (sendings.isEmpty()) {
        return;
      }
      long now = System.nanoTime();
      if (first) {
        timeouts.restart(now);
      }
      CommandBatch.Builder batch = CommandBatch.newBuilder();
      for (InFlight.Sending sending : sendings) {
        timeouts.sends(sending.request().command().length, ready.setUpNanos());
        batch.addRequests(encode(sending, now, ready.setUpNanos()).setSettledBelow(settledBelow));
      }
      ready.send(batch.build());
    }
  }

  /// Gives the node a time limit that ends before the client's, so that its answer arrives. The
  /// margin grows with the time of the connection setup, as the node may be far away.
  private CommandRequest.Builder encode(InFlight.Sending sending, long nowNanos, long setUpNanos) {
    StreamRequest request = sending.request();
    long millis = TimeUnit.NANOSECONDS.toMillis(request.deadlineNanos() - nowNanos);
    long early = Math.max(Math.min(millis / 4, 200), TimeUnit.NANOSECONDS.toMillis(setUpNanos));
    return CommandRequest.newBuilder()
        .setSession(session.id())
        .setSequence(request.sequence())
        .setSince(session.since())
        .setAfter(sending.after())
        .setCommand(UnsafeByteOperations.unsafeWrap(request.command()))
        .setTimeoutMillis((int) Math.max(1, millis - Math.min(early, millis / 2)))
        .setReadOnly(request.readOnly());
  }

  private void onOutcome(CommandOutcome outcome) {
    long sequence = outcome.getSequence();
    switch (outcome.getKindCase()) {
      case DONE -> done(sequence, outcome.getDone());
      case REFUSED -> end(inFlight.remove(sequence), problem(outcome.getRefused()));
      case NOT_LEADER -> {
        hint = Address.endpointOrNull(outcome.getNotLeader().getAddress());
        reason = "the node is no longer the leader";
        inFlight.refuse(sequence);
      }
      case UNAVAILABLE -> {
        reason = outcome.getUnavailable().getReason();
        inFlight.refuse(sequence);
      }
      case INDETERMINATE -> doubt(sequence, outcome.getIndeterminate().getReason());
      case CANCELLED -> {
        StreamRequest request = inFlight.done(sequence);
        if (request != null) {
          settle(request, new Outcome.NotApplied(id(request), CANCELLED));
        }
      }
      case FORGOTTEN -> forgotten(sequence);
      case KIND_NOT_SET -> doubt(sequence, "the node sent an answer of an unknown kind");
    }
  }

  /// Earlier releases send the hint only as a part of the reason, and perhaps no code.
  private static Problem problem(Refused refused) {
    ErrorCode code =
        refused.getCode().isEmpty() ? ErrorCode.INVALID : ErrorCode.of(refused.getCode());
    return refused.getHint().isEmpty()
        ? Problem.of(code, refused.getReason())
        : Problem.of(code, refused.getReason(), refused.getHint());
  }

  private void done(long sequence, Done done) {
    StreamRequest request = inFlight.done(sequence);
    if (request != null) { // Otherwise the request has already timed out.
      fruitless = 0;
      doubt = null;
      timeouts.reset();
      settle(
          request,
          new Outcome.Done(
              id(request), done.getIndex(), done.getTerm(), done.getOk(), done.getReply()));
    }
  }

  /// A node that does not know the outcome may be isolated, so the client searches for another one.
  private void doubt(long sequence, String why) {
    leaving = true;
    doubt = why;
    inFlight.doubt(sequence);
  }

  private void forgotten(long sequence) {
    reason = "the session has expired";
    sessionExpired = true;
    if (inFlight.isDoubtful(sequence)) {
      end(inFlight.remove(sequence), unavailable(reason));
    } else {
      inFlight.refuse(sequence);
    }
  }

  private void expire() {
    List<StreamRequest> expired = inFlight.expire(System.nanoTime());
    leaving |= expired.stream().anyMatch(request -> inFlight.isDoubtful(request.sequence()));
    expired.forEach(
        request ->
            end(request, unavailable("the cluster did not accept the request in time: " + reason)));
  }

  /// Searches for the leader on another thread, because this waits for nodes and for the resolution
  /// of names. The first search after a success starts at once. Each further one starts after a
  /// longer pause, up to a limit.
  private void search() {
    searching = true;
    Found known = hint == null || target == null ? null : target.at(hint);
    String id = target == null ? "" : target.cluster();
    hint = null;
    long pause =
        fruitless == 0 ? 0 : PAUSE_MILLIS_MIN << Math.min(fruitless - 1, PAUSE_DOUBLED_MAX);
    fruitless++;
    var _ = loop.schedule(() -> startSearch(known, id), pause, TimeUnit.MILLISECONDS);
  }

  /// @param known the leader if a node has just named it
  private void startSearch(@Nullable Found known, String clusterId) {
    Runnable search =
        () -> {
          LeaderSearch.Result result =
              known != null ? known : cluster.searchLeader(clusterId, cluster.deadline());
          switch (result) {
            case Found leader -> {
              var address = new InetSocketAddress(leader.node().host(), leader.node().port());
              var _ = onLoop(() -> onFound(leader, address, known == null));
            }
            case LeaderSearch.NotFound(Problem problem) -> {
              var _ = onLoop(() -> onNotFound(problem));
            }
          }
        };
    Thread.ofPlatform().daemon().name("leader search").start(search);
  }

  private void onNotFound(Problem problem) {
    searching = false;
    if (problem.code() == ErrorCode.UNAVAILABLE) {
      reason = problem.message();
      pump();
    } else {
      abandon(cluster.endpoints().helped(problem));
    }
  }

  /// @param isFresh whether the commit index is from this search
  private void onFound(Found leader, InetSocketAddress address, boolean isFresh) {
    searching = false;
    target = leader;
    if (isFresh) {
      session.learn(leader.commitIndex());
    }
    if (closed || address.isUnresolved() || !session.isDated()) {
      reason = address.isUnresolved() ? leader.node().host() + " is not a known host" : reason;
      pump();
      return;
    }
    timeouts.connects(System.nanoTime());
    reason = leader.node() + " did not answer in time";
    connection =
        new StreamConnection(
            leader.node(), address, cluster.endpoints().credentials(), loop, listener);
    connection.open();
  }

  private void closeNow() {
    closed = true;
    if (connection != null) {
      connection.close();
    }
    inFlight.lose();
    abandonUnsent("the client was closed");
    refuseSubmitted();
  }

  private void abandonUnsent(String why) {
    reason = why;
    abandon(unavailable(why));
  }

  /// Ends all requests that are not sent.
  private void abandon(Problem problem) {
    inFlight.abandon().forEach(request -> end(request, problem));
  }

  /// Refuses requests that arrive after the end. Any thread may call it.
  private void refuseSubmitted() {
    scheduled.set(false);
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      pending.decrementAndGet();
      next.done().accept(notApplied(RequestId.NONE, "the client was closed"));
    }
  }

  /// False if the loop has ended.
  private boolean onLoop(Runnable task) {
    try {
      loop.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /// Ends a request that was not done: as indeterminate if it may have been accepted, else with
  /// this problem.
  private void end(@Nullable StreamRequest request, Problem problem) {
    if (request == null) {
      return; // The request has already timed out.
    }
    RequestId id = id(request);
    settle(
        request,
        inFlight.giveUp(request)
            ? new Outcome.Indeterminate(id, session.since(), doubt == null ? reason : doubt)
            : new Outcome.NotApplied(id, problem));
  }

  private RequestId id(StreamRequest request) {
    return new RequestId(session.id(), request.sequence());
  }

  private static Problem unavailable(String why) {
    return Problem.unavailable(why, "check the nodes with 'raftctl status'");
  }

  private static Outcome notApplied(RequestId id, String why) {
    return new Outcome.NotApplied(id, unavailable(why));
  }

  private void settle(StreamRequest request, Outcome outcome) {
    pending.decrementAndGet();
    stopped |= stopsAtFirstFailure && !(outcome instanceof Outcome.Done);
    request.done().accept(outcome);
  }
}
