package io.raftctl.client.stream.logic;

import io.raftctl.api.Address;
import io.raftctl.api.CommandSize;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.api.RequestId;
import io.raftctl.client.ClientSession;
import io.raftctl.client.Outcome;
import io.raftctl.client.logic.Failure;
import io.raftctl.client.logic.LeaderSearch;
import io.raftctl.client.logic.LeaderSearch.Found;
import io.raftctl.client.logic.Retries;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides what a stream client sends, to which node, and how each request ends. [InFlight] keeps
/// the order, and [Retries] finds the next node. One thread owns it, and calls [#pump] regularly.
public final class StreamSender {
  /// The clock and the sockets. Callbacks run later, on the owner's thread.
  public interface Network {
    long nanos();

    void after(Duration delay, Runnable action);

    /// @param cluster the id of the cluster; empty if it is not known
    void search(String cluster, Consumer<LeaderSearch.Result> done);

    Connection connect(Address node);

    ClientSession newSession();
  }

  /// One stream to one node. Until it is closed, it calls the methods whose names begin with `on`.
  public interface Connection {
    /// Whether the node is connected and can take more requests.
    boolean isReady();

    /// The time that it took to connect; negative before that.
    long setUpNanos();

    void send(List<Sending> batch, ClientSession session, long settledBelow);

    void close();
  }

  /// @param after the command that must have been handled before this one, or 0
  public record Sending(StreamRequest request, long after) {}

  public static final Problem CLOSED = unavailable("the client was closed");
  private static final Problem CANCELLED =
      new Problem(
          ErrorCode.CANCELLED,
          "the request was cancelled, and will never be applied",
          "submit the command again, if it is still wanted");
  private static final int BATCH_MAX = 512;

  /// The time that an answer may take on a busy machine. After a refusal, a request with less time
  /// left is given up, because a late answer would make its outcome unknown.
  private static final Duration SPARE_MAX = Duration.ofMillis(200);

  /// Each request has a time limit of its own, so the search needs none.
  private static final Duration NO_LIMIT = Duration.ofDays(10_000);

  private final Network network;
  private final Duration timeout;
  private final boolean stopsAtFirstFailure;
  private final StreamTimeouts timeouts;
  private ClientSession session;
  private @Nullable Connection connection;

  /// The attempts since the last command was done; null if there was none.
  private @Nullable Retries retries;

  /// Whether a step of `retries` is running.
  private boolean searching;

  private final InFlight inFlight = new InFlight();

  private long lastSequence;

  /// Whether the session has expired. A new one begins as soon as no outcome is unknown.
  private boolean sessionExpired;

  /// Whether to leave the current node once all its requests have an outcome. This is set if the
  /// node does not know an outcome or does not report it in time, because the node may be isolated.
  private boolean leaving;

  private boolean closed;

  /// No command after this one may be sent, because it was not done; 0 if there is none. Earlier
  /// commands may still wait for their next attempt.
  private long firstFailed;

  /// The target of the last stream. All later ones go to the same cluster.
  private @Nullable Found target;

  /// The leader that a node has named since then.
  private @Nullable Address hint;

  /// Why the last attempt to send requests failed, for the error of a request that times out.
  private String reason = "no request was sent";

  /// The node that has given `reason` as its refusal; null after a success or another failure.
  private @Nullable Address refusing;

  /// The reason why the outcome of the last try is unknown; null after the next success.
  private @Nullable String doubt;

  /// @param stopsAtFirstFailure whether nothing is sent after the first request that is not done
  public StreamSender(Network network, Duration timeout, boolean stopsAtFirstFailure) {
    this.network = network;
    this.timeout = timeout;
    this.stopsAtFirstFailure = stopsAtFirstFailure;
    this.timeouts = new StreamTimeouts(timeout);
    this.session = network.newSession();
  }

  /// Takes a request for the next [#pump].
  public void add(byte[] command, boolean readOnly, Consumer<? super Outcome> done) {
    if (closed) {
      done.accept(new Outcome.NotApplied(RequestId.NONE, CLOSED));
    } else {
      long deadline = network.nanos() + timeout.toNanos();
      inFlight.add(new StreamRequest(++lastSequence, command, readOnly, deadline, done));
    }
  }

  /// Makes all progress that is possible now.
  public void pump() {
    if (closed) {
      return;
    }
    expire();
    if (firstFailed > 0) {
      for (StreamRequest request : inFlight.abandonAfter(firstFailed)) {
        reason = "an earlier command was not done";
        end(request, unavailable(reason));
      }
    }
    if (connection != null && inFlight.isSettled() && (leaving || inFlight.isHeld())) {
      leave(connection);
    } else if (connection != null && isSilent(connection)) {
      blameSilence();
      leave(connection);
    }
    if (connection == null) {
      leaving = false;
      inFlight.rewind();
      renewExpired();
      if (!searching && inFlight.hasUnsent()) {
        findNode();
      }
    } else if (!leaving) {
      send(connection);
    }
  }

  private void expire() {
    long spareNanos =
        refusing == null || inFlight.hasDoubtful()
            ? 0
            : Math.min(SPARE_MAX.toNanos(), timeout.toNanos() / 4);
    for (StreamRequest request : inFlight.expire(network.nanos(), spareNanos)) {
      leaving |= inFlight.isDoubtful(request.sequence());
      end(request, unavailable("the cluster did not accept the request in time: " + reason));
    }
  }

  /// A request can have been applied in the expired session only if its outcome is unknown.
  private void renewExpired() {
    if (sessionExpired && !inFlight.hasDoubtful()) {
      sessionExpired = false;
      session = network.newSession();
      hint = null; // The new session needs a committed index, which only a search learns.
      inFlight.renew();
    }
  }

  private boolean isSilent(Connection current) {
    boolean awaitsNode = !inFlight.isSettled() || current.setUpNanos() < 0;
    return awaitsNode && timeouts.isOver(network.nanos());
  }

  private void leave(Connection current) {
    current.close();
    connection = null;
    inFlight.lose();
  }

  /// Makes the silence of the current node the reason for requests that time out.
  private void blameSilence() {
    if (target != null) {
      explain(target.node() + " did not answer in time");
    }
  }

  private void explain(String why) {
    reason = why;
    refusing = null;
  }

  private void findNode() {
    long now = network.nanos();
    Address named = hint;
    hint = null;
    if (retries == null) {
      retries = new Retries(Retries.Kind.STREAM, NO_LIMIT, now + NO_LIMIT.toNanos(), 0);
      perform(
          retries, retries.begin(named == null || target == null ? null : target.at(named), now));
    } else {
      perform(
          retries,
          retries.failed(new Failure(Problem.notLeader(reason, "", null, named), true), now));
    }
  }

  private void perform(Retries attempts, Retries.Step step) {
    searching = false;
    if (!inFlight.hasUnsent()) {
      retries = null;
      return;
    }
    switch (step) {
      case Retries.Search _ -> {
        searching = true;
        network.search(
            target == null ? "" : target.cluster(), result -> searched(attempts, result));
      }
      case Retries.Pause(Duration time) -> {
        searching = true;
        network.after(time, () -> perform(attempts, attempts.paused(network.nanos())));
      }
      case Retries.Send(Found to, _) -> {
        target = to;
        if (!to.node().equals(refusing)) {
          blameSilence();
        }
        timeouts.connects(network.nanos());
        connection = network.connect(to.node());
      }
      case Retries.GiveUp(Problem problem) -> abandon(problem);
    }
  }

  private void searched(Retries attempts, LeaderSearch.Result result) {
    switch (result) {
      case Found leader -> session.learn(leader.commitIndex());
      case LeaderSearch.NotFound(Problem problem) -> explain(problem.message());
    }
    perform(attempts, attempts.searched(result, network.nanos()));
  }

  private void send(Connection ready) {
    while (ready.isReady()) {
      long settledBelow = inFlight.settledBelow();
      boolean first = inFlight.isSettled();
      // A node answers only whole batches. Small ones show early that a distant node works.
      List<Sending> batch = inFlight.take(BATCH_MAX, CommandSize.SMALL_BYTES_MAX);
      if (batch.isEmpty()) {
        return;
      }
      if (first) {
        timeouts.restart(network.nanos());
      }
      batch.forEach(it -> timeouts.sends(it.request.command().length, ready.setUpNanos()));
      ready.send(batch, session, settledBelow);
    }
  }

  /// The node has answered some requests, which the connection has passed on.
  public void onAnswers() {
    timeouts.restart(network.nanos());
    pump();
  }

  public void onDone(long sequence, long index, long term, boolean ok, String reply) {
    StreamRequest request = inFlight.done(sequence);
    if (request != null) { // Otherwise the request has already timed out.
      retries = null;
      doubt = null;
      if (refusing != null && !inFlight.isHeld()) {
        blameSilence();
      }
      timeouts.reset();
      request.done().accept(new Outcome.Done(id(request), index, term, ok, reply));
    }
  }

  /// The node has not done a request, or does not know its outcome.
  public void onFailed(long sequence, Problem problem) {
    switch (problem.code()) {
      case NOT_LEADER, UNAVAILABLE -> {
        hint = problem.code() == ErrorCode.NOT_LEADER ? problem.leaderAddress() : hint;
        reason = problem.message();
        refusing = problem.code() == ErrorCode.UNAVAILABLE && target != null ? target.node() : null;
        inFlight.refuse(sequence);
      }
      case INDETERMINATE -> {
        leaving = true; // The node may be isolated.
        doubt = problem.message();
        inFlight.doubt(sequence);
      }
      case CANCELLED -> end(inFlight.done(sequence), CANCELLED);
      case EXPIRED -> forgotten(sequence);
      default -> end(inFlight.remove(sequence), problem);
    }
  }

  private void forgotten(long sequence) {
    explain("the session has expired");
    sessionExpired = true;
    if (inFlight.isDoubtful(sequence)) {
      end(inFlight.remove(sequence), unavailable(reason));
    } else {
      inFlight.refuse(sequence);
    }
  }

  /// The stream has ended, and the node may have accepted all requests without an outcome.
  public void onBroken(String why) {
    connection = null;
    explain(why);
    inFlight.lose();
    pump();
  }

  /// The stream has ended, because this client may not send commands. The node has accepted no
  /// request without an outcome.
  public void onDenied(Problem refusal) {
    connection = null;
    inFlight.refuseAll();
    abandon(refusal);
  }

  /// Ends all requests without an outcome, and refuses later ones.
  public void close() {
    closed = true;
    if (connection != null) {
      connection.close();
    }
    inFlight.lose();
    reason = CLOSED.message();
    abandon(CLOSED);
  }

  /// Ends all requests that are not sent.
  private void abandon(Problem problem) {
    inFlight.abandonAfter(0).forEach(request -> end(request, problem));
  }

  /// Ends a request that was not done: as indeterminate if it may have been accepted, else with
  /// this problem.
  private void end(@Nullable StreamRequest request, Problem problem) {
    if (request == null) {
      return; // The request has already timed out.
    }
    if (stopsAtFirstFailure && (firstFailed == 0 || request.sequence() < firstFailed)) {
      firstFailed = request.sequence();
    }
    Outcome outcome =
        inFlight.giveUp(request)
            ? new Outcome.Indeterminate(
                id(request), session.since(), doubt == null ? reason : doubt)
            : new Outcome.NotApplied(id(request), problem);
    request.done().accept(outcome);
  }

  private RequestId id(StreamRequest request) {
    return new RequestId(session.id(), request.sequence());
  }

  public static Problem unavailable(String why) {
    return Problem.unavailable(why, "check the nodes with 'raftctl status'");
  }
}
