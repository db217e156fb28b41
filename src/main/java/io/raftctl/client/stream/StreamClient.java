package io.raftctl.client.stream;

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
import io.raftctl.client.stream.logic.StreamSender;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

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

  private static final long SWEEP_MILLIS = 20;

  private final ClusterClient cluster;

  private final MultiThreadIoEventLoopGroup group =
      new MultiThreadIoEventLoopGroup(
          1, new DefaultThreadFactory("stream client", true), NioIoHandler.newFactory());
  private final EventLoop loop = group.next();

  private record Submitted(byte[] command, boolean readOnly, Consumer<? super Outcome> done) {}

  private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicInteger pending = new AtomicInteger();

  /// Only the event loop uses it.
  private final StreamSender sender;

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
    this.sender = new StreamSender(new Sockets(), timeout, stopsAtFirstFailure);
    var _ =
        loop.scheduleWithFixedDelay(
            sender::pump, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
  }

  /// Submits a command.
  ///
  /// @param command not changed afterwards
  public void submit(byte[] command, Consumer<? super Outcome> done) {
    enqueue(command, false, done);
  }

  /// Reads linearizably; keeps no order with the commands.
  public void read(byte[] command, Consumer<? super Outcome> done) {
    enqueue(command, true, done);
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
    var _ = onLoop(sender::close); // Has no effect if the loop has ended.
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
  }

  private void enqueue(byte[] command, boolean readOnly, Consumer<? super Outcome> done) {
    if (command.length > CommandSize.BYTES_MAX) {
      done.accept(new Outcome.NotApplied(RequestId.NONE, Problem.tooLarge(CommandSize.BYTES_MAX)));
      return;
    }
    if (pending.incrementAndGet() > PENDING_MAX) {
      pending.decrementAndGet();
      Problem busy = StreamSender.unavailable("too many requests are under way");
      done.accept(new Outcome.NotApplied(RequestId.NONE, busy));
      return;
    }
    Consumer<Outcome> counted =
        outcome -> {
          pending.decrementAndGet();
          done.accept(outcome);
        };
    submitted.add(new Submitted(command, readOnly, counted));
    if (scheduled.compareAndSet(false, true) && !onLoop(this::drain)) {
      refuseSubmitted();
    }
  }

  /// Takes over all requests that were submitted since the last call, and sends them if possible.
  private void drain() {
    scheduled.set(false);
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      sender.add(next.command, next.readOnly, next.done);
    }
    sender.pump();
  }

  /// Refuses requests that arrive after the end. Any thread may call it.
  private void refuseSubmitted() {
    scheduled.set(false);
    for (Submitted next = submitted.poll(); next != null; next = submitted.poll()) {
      next.done().accept(new Outcome.NotApplied(RequestId.NONE, StreamSender.CLOSED));
    }
  }

  /// Appends the hint to the message, because a request that times out reports only the message.
  private Problem explained(Problem problem) {
    return problem.code() == ErrorCode.UNAVAILABLE && !problem.hint().isEmpty()
        ? Problem.unavailable(problem.message() + "; " + problem.hint(), "")
        : cluster.endpoints().helped(problem);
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

  private final class Sockets implements StreamSender.Network {
    @Override
    public long nanos() {
      return System.nanoTime();
    }

    @Override
    public void after(Duration delay, Runnable action) {
      var _ = loop.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void search(String id, Consumer<LeaderSearch.Result> done) {
      Runnable search =
          () -> {
            LeaderSearch.Result result = cluster.searchLeader(id, cluster.deadline());
            var _ =
                onLoop(() ->
                    done.accept(
                        result instanceof LeaderSearch.NotFound(Problem problem)
                            ? new LeaderSearch.NotFound(explained(problem))
                            : result));
          };
      Thread.ofPlatform().daemon().name("leader search").start(search);
    }

    @Override
    public StreamSender.Connection connect(Address node) {
      var connection = new StreamConnection(node, cluster.endpoints().credentials(), loop, sender);
      Runnable resolve =
          () -> {
            InetSocketAddress address = new InetSocketAddress(node.host(), node.port());
            var _ = onLoop(() -> connection.open(address));
          };
      Thread.ofPlatform().daemon().name("resolve " + node).start(resolve);
      return connection;
    }

    @Override
    public ClientSession newSession() {
      return new ClientSession();
    }
  }
}
