package io.raftctl.service.store;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.EtcdError;
import io.raftctl.node.Answer;
import io.raftctl.node.ForwardTag;
import io.raftctl.node.ForwardedWrites;
import io.raftctl.node.NodeRequest;
import io.raftctl.raft.EntryId;
import io.raftctl.service.Background;
import io.raftctl.service.CommandService;
import io.raftctl.service.LeaderForwarder.Forwarding;
import io.raftctl.service.RequestException;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.request.Request;
import io.raftctl.store.request.Result;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Forwards a write to the leader once. If the leader does not answer, this node takes the outcome
/// from its own log ([ForwardedWrites]): the client gets the reply, or the write may be retried.
///
/// The log proves that a write is missing only once its term has ended. If only the connection has
/// failed and the leader stays, the client learns at once that the outcome is unknown.
final class WriteForwarder {
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final CommandService commands;
  private final LeaderLink link;
  private final Background background;

  WriteForwarder(CommandService commands, LeaderLink link, Background background) {
    this.commands = commands;
    this.link = link;
    this.background = background;
  }

  /// @param finish completes the future with the reply that this node has computed. It is called on
  ///   any thread, and must not block
  <R extends Result> CompletableFuture<R> send(
      Forwarding to,
      Request request,
      Class<R> type,
      BiConsumer<Reply, CompletableFuture<R>> finish) {
    // A write with an id is simply retried.
    if (to.caller().writeId() != null) {
      return link.execute(to, request).thenApply(type::cast);
    }
    ForwardTag tag = new ForwardTag(commands.newId().session(), commands.node().status().term());
    Attempt<R> attempt = new Attempt<>(tag, to.caller().timeout(), finish);
    var tagged = new Forwarding(to.leader(), to.caller().withTag(tag), true, to.hasWaited());
    var _ = link.execute(tagged, request).thenApply(type::cast).whenComplete(attempt::answered);
    return attempt.result;
  }

  private final class Attempt<R> {
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final AtomicBoolean usesLog = new AtomicBoolean();
    private final long term;
    private final ForwardedWrites.Write write;
    private final long deadlineNanos;
    private final BiConsumer<Reply, CompletableFuture<R>> finish;

    Attempt(ForwardTag tag, Duration timeout, BiConsumer<Reply, CompletableFuture<R>> finish) {
      this.term = tag.term();
      this.write = commands.node().pending().forwarded().open(tag);
      this.deadlineNanos = background.nanos() + timeout.toNanos();
      this.finish = finish;
      var _ = result.whenComplete((_, _) -> write.close());
      // A leader that is paused, or whose host is down, neither answers nor closes the connection.
      var _ = write.termEnded().thenRun(this::useLog);
    }

    void answered(R reply, @Nullable Throwable failure) {
      if (failure == null) {
        result.complete(reply);
      } else if (RequestException.unwrap(failure) instanceof RequestException problem
          && problem.code() == ErrorCode.INDETERMINATE) {
        background.brieflyAfter(left(), () -> result.completeExceptionally(problem));
        useLog();
        failIfLeaderStays(problem);
      } else {
        result.completeExceptionally(failure);
      }
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(0, deadlineNanos - background.nanos()));
    }

    /// A linearizable read shows whether the leader still leads, and applies the write here if it
    /// is committed. A write that is still missing may arrive later, so it is not sent again.
    private void failIfLeaderStays(RequestException unknown) {
      if (result.isDone() || write.outcome().isDone()) {
        return;
      }
      commands
          .node()
          .request(
              new NodeRequest.Confirm(),
              left(),
              answer -> {
                if (!(answer instanceof Answer.Done(EntryId applied, _))) {
                  background.brieflyAfter(PAUSE, () -> failIfLeaderStays(unknown));
                } else if (applied.term() <= term && !write.outcome().isDone()) {
                  result.completeExceptionally(unknown);
                }
              });
    }

    private void useLog() {
      if (usesLog.compareAndSet(false, true)) {
        var _ = write.outcome().thenAccept(this::end);
      }
    }

    private void end(Answer outcome) {
      switch (outcome) {
        case Answer.Done(_, Reply reply) -> finish.accept(reply, result);
        case Answer.Unavailable _ -> result.completeExceptionally(commands.problem(outcome));
        default -> result.completeExceptionally(new RequestException(EtcdError.CONNECTION_LOST));
      }
    }
  }
}
