package io.raftctl.service.store.watch;

import io.raftctl.service.Caller;
import io.raftctl.service.LeaderForwarder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds the revision after which the new watches of one stream begin. Any thread may call.
///
/// A watch must report no write that ended before it. Only the leader knows these writes, so it is
/// asked for its revision. A watch must also report each write that its client sends after the
/// request, even if the client does not wait for the reply. So this node holds later writes back
/// until the leader has answered.
public final class WatchStarts {
  private final Function<Caller, CompletableFuture<Long>> newestRevision;
  private final LeaderForwarder leader;

  // The fields below are guarded by this object.

  private boolean isAsking;

  /// The answer to the next question; null if no watch waits for it.
  private @Nullable CompletableFuture<Long> waiting;

  public WatchStarts(
      Function<Caller, CompletableFuture<Long>> newestRevision, LeaderForwarder leader) {
    this.newestRevision = newestRevision;
    this.leader = leader;
  }

  /// The revision for a watch whose request arrives now. It fails like a read if no leader answers.
  ///
  /// All watches that arrive during a question share the next one, because a round trip may take
  /// long.
  synchronized CompletableFuture<Long> revision() {
    CompletableFuture<Long> answer = waiting;
    if (answer == null) {
      answer = new CompletableFuture<>();
      waiting = answer;
      leader.holdWritesUntil(answer);
    }
    if (!isAsking) {
      askNext();
    }
    return answer;
  }

  private synchronized void askNext() {
    CompletableFuture<Long> answer = waiting;
    waiting = null;
    isAsking = answer != null;
    if (answer != null) {
      ask(answer);
    }
  }

  private void ask(CompletableFuture<Long> answer) {
    var _ =
        newestRevision
            .apply(Caller.NODE)
            .whenComplete((found, failure) -> {
              askNext();
              if (failure == null) {
                answer.complete(found);
              } else {
                answer.completeExceptionally(failure);
              }
            });
  }
}
