package io.raftctl.service;

import io.raftctl.api.Address;
import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.api.Problem;
import io.raftctl.node.Answer;
import io.raftctl.node.Cancellation;
import io.raftctl.node.Node;
import io.raftctl.node.NodeStatus;
import io.raftctl.raft.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Repeats a request until it is answered or its time is over, and passes it on to the leader if
/// this node does not lead. Any thread may call.
///
/// A request is repeated if it has certainly had no effect, or if it may safely arrive twice. So an
/// election only delays clients. No attempt begins once the client has given up
/// ([io.raftctl.node.Cancellation]).
///
/// A write that another node has forwarded never waits here. Only that node knows whether the
/// client is still there, so it does the retries.
public final class LeaderForwarder {
  private static final Duration PAUSE = Duration.ofMillis(20);

  /// The interval at which a repeatable request at the leader checks whether another node leads.
  private static final Duration LEADER_CHECK = Duration.ofMillis(100);

  private final Node node;
  private final Map<NodeId, Address> members;
  private final Background background;

  /// Writes that arrive now wait until this is complete.
  private volatile CompletableFuture<?> held = CompletableFuture.completedFuture(null);

  /// @param members the known addresses
  public LeaderForwarder(Node node, Map<NodeId, Address> members, Background background) {
    this.node = node;
    this.members = members;

    this.background = background;
  }

  /// An attempt to answer a request on this node. It may throw a [RequestException].
  @FunctionalInterface
  public interface Local<A> {
    /// @param reply completed with the reply or a refusal, on any thread
    /// @param failed called instead if the node has not done the request, or may not have
    void run(Duration timeout, CompletableFuture<A> reply, Consumer<Answer> failed);
  }

  /// An attempt to have the leader answer a request.
  @FunctionalInterface
  public interface Remote<A> {
    /// The future fails with [ErrorCode#UNAVAILABLE] if the request has not left this node, and
    /// with [EtcdError#CONNECTION_LOST] if the leader has not answered. It may be cancelled.
    CompletableFuture<A> send(Forwarding forwarding);
  }

  /// One attempt to pass a request on.
  ///
  /// @param caller the client, with the time that is left
  /// @param isWrite whether the request changes something
  /// @param hasWaited whether the request has already lost time at this node
  public record Forwarding(NodeId leader, Caller caller, boolean isWrite, boolean hasWaited) {}

  /// Answers a request that may safely arrive twice. The reply is refused if the client has lost
  /// its permission meanwhile, because it shows the state after the wait.
  ///
  /// @param remote null if any node can answer
  public <A> CompletableFuture<A> read(Caller caller, Local<A> local, @Nullable Remote<A> remote) {
    Call<A> call = new Call<>(caller, false, local, remote);
    call.start();
    return call.result;
  }

  /// Answers a request that changes something. It may arrive twice only if it has an id. The client
  /// gets the reply in any case, because a refusal would say that it was not done.
  public <A> CompletableFuture<A> write(Caller caller, Local<A> local, Remote<A> remote) {
    Call<A> call = new Call<>(caller, true, local, remote);
    CompletableFuture<?> release = held;
    if (release.isDone() || call.isForwardedWrite()) {
      call.start();
    } else {
      call.hasWaited = true;
      var _ = release.thenRun(() -> background.brieflyAfter(Duration.ZERO, call::start));
    }
    return call.result;
  }

  /// Lets the writes that arrive from now on wait until a read has ended, in whichever way.
  public synchronized void holdWritesUntil(CompletableFuture<?> read) {
    held = CompletableFuture.allOf(held, read).exceptionally(_ -> null);
  }

  private final class Call<A> {
    private final Caller caller;
    private final boolean writes;
    private final Local<A> local;
    private final @Nullable Remote<A> remote;
    private final long deadlineNanos;
    private final CompletableFuture<A> result = new CompletableFuture<>();
    private volatile boolean hasWaited;

    /// Whether an earlier attempt of this write may have been applied.
    private volatile boolean isInDoubt;

    Call(Caller caller, boolean writes, Local<A> local, @Nullable Remote<A> remote) {
      this.caller = caller;
      this.writes = writes;
      this.local = local;
      this.remote = remote;
      this.deadlineNanos = background.nanos() + caller.timeout().toNanos();
    }

    void start() {
      Cancellation cancellation = caller.cancellation();
      if (hasWaited ? !cancellation.allowsRetry() : cancellation.isCancelled()) {
        result.completeExceptionally(
            isInDoubt ? new RequestException(EtcdError.TIMED_OUT) : RequestException.dropped());
        return;
      }
      Duration left = left();
      if (hasWaited && !left.isPositive()) {
        timeOut();
        return;
      }
      try {
        NodeStatus now = node.status();
        caller.api().requireVoter(now);
        NodeId leader = now.leader();
        CompletableFuture<A> attempt;
        if (remote == null || leader == null || now.leads() || !caller.api().forwards()) {
          CompletableFuture<A> reply = new CompletableFuture<>();
          local.run(left, reply, answer -> reply.completeExceptionally(problem(answer)));
          attempt = reply;
        } else {
          attempt =
              remote.send(new Forwarding(leader, caller.withTimeout(left), writes, hasWaited));
          if (isRepeatable()) {
            cancelAtNextLeader(leader, attempt);
          }
        }
        var _ = attempt.whenComplete(this::end);
      } catch (RuntimeException refusal) {
        fail(refusal);
      }
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(0, deadlineNanos - background.nanos()));
    }

    private boolean isForwardedWrite() {
      return writes && caller.api() == ClientApi.FORWARDED;
    }

    private boolean isRepeatable() {
      return !writes || caller.writeId() != null;
    }

    /// A leader that is paused, or whose host is down, neither answers nor closes the connection.
    private void cancelAtNextLeader(NodeId asked, CompletableFuture<A> attempt) {
      background.brieflyAfter(
          LEADER_CHECK,
          () -> {
            NodeId now = node.status().leader();
            if (now != null && !now.equals(asked)) {
              attempt.cancel(false);
            } else if (!attempt.isDone()) {
              cancelAtNextLeader(asked, attempt);
            }
          });
    }

    private RequestException problem(Answer answer) {
      return switch (answer) {
        case Answer.Unavailable _ when node.halted() != null ->
            new RequestException(EtcdError.STOPPED);
        case Answer.Unavailable(_, boolean isFull) when isFull ->
            new RequestException(EtcdError.NO_SPACE);
        case Answer.Denied(String reason, String hint) ->
            new RequestException(EtcdError.NOT_CAPABLE.problem(reason + "; " + hint));
        case Answer.Indeterminate _ -> new RequestException(EtcdError.TIMED_OUT);
        default -> RequestException.of(answer, members);
      };
    }

    private void end(A reply, @Nullable Throwable failure) {
      if (failure != null) {
        fail(RequestException.unwrap(failure));
        return;
      }
      try {
        if (!writes) {
          caller.checkAgain();
        }
        result.complete(reply);
      } catch (RequestException refusal) {
        result.completeExceptionally(refusal);
      }
    }

    private void fail(Throwable failure) {
      RequestException problem = failure instanceof RequestException it ? it : null;
      isInDoubt |= writes && (problem == null || problem.code() == ErrorCode.INDETERMINATE);
      if (isInDoubt
          && problem != null
          && (problem.isDenial() || problem.refusal() == EtcdError.OLD_PERMISSIONS)) {
        timeOut(); // The refusal would say that the write was not applied.
      } else if (isForwardedWrite() || !mayTryAgain(failure)) {
        result.completeExceptionally(failure);
      } else if (left().compareTo(PAUSE) > 0) {
        hasWaited = true;
        background.brieflyAfter(PAUSE, this::start);
      } else {
        timeOut();
      }
    }

    private boolean mayTryAgain(Throwable failure) {
      if (!(failure instanceof RequestException problem)) {
        return failure instanceof CancellationException;
      }
      return switch (problem.code()) {
        case NOT_LEADER -> remote == null || caller.api().forwards();
        case UNAVAILABLE -> problem.refusal() == null;
        case INDETERMINATE -> isRepeatable();
        default -> false;
      };
    }

    private void timeOut() {
      Problem late = EtcdError.TIMED_OUT.problem();
      result.completeExceptionally(
          new RequestException(
              writes
                  ? late
                  : late.explainedAs(ErrorCode.UNAVAILABLE, late.message(), "try again")));
    }
  }
}
