package io.raftctl.node;

import io.raftctl.raft.Input;
import io.raftctl.raft.NodeId;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Finds out when a node has applied everything that was committed before it began to lead, or to
/// follow its leader.
///
/// The commit index of the node does not tell this: after a start it is that of the last snapshot,
/// and on a follower it grows only with the log that has arrived. So the node sends itself a
/// linearizable read (thesis §6.4), and waits for its answer.
///
/// The loop's thread owns it, except for [#isOver].
final class CatchUp {
  /// A read without an answer is repeated after this time.
  private static final long READ_TICKS_MAX = 10_000;

  private final PendingRequests pending;
  private final Consumer<? super Input> toCore;
  private final Runnable onOver;
  private long term;
  private @Nullable NodeId leader;

  /// Counts the changes of the term and the leader. The answer to an older read says nothing.
  private long changes;

  private boolean isReading;

  /// The tick in which the last read failed, or -1. The next read waits for another tick.
  private long failedTick = -1;

  private volatile boolean isOver;

  /// @param toCore takes an input for the next turn
  /// @param onOver runs each time that the node has caught up
  CatchUp(PendingRequests pending, Consumer<? super Input> toCore, Runnable onOver) {
    this.onOver = onOver;
    this.pending = pending;
    this.toCore = toCore;
  }

  /// The node has taken a turn.
  ///
  /// @param leaderNow the leader of `termNow`, or null if the node knows none
  void turned(long termNow, @Nullable NodeId leaderNow) {
    if (termNow != term || !Objects.equals(leaderNow, leader)) {
      term = termNow;
      leader = leaderNow;
      changes++;
      isReading = false;
      isOver = false;
    }
    if (leader != null && !isOver && !isReading && pending.ticks() != failedTick) {
      isReading = true;
      long asked = changes;
      toCore.accept(
          pending.open(
              new NodeRequest.Confirm(), READ_TICKS_MAX, answer -> answered(asked, answer)));
    }
  }

  private void answered(long asked, Answer answer) {
    if (asked == changes) {
      isReading = false;
      isOver = answer instanceof Answer.Done;
      if (isOver) {
        onOver.run();
      }
      failedTick = isOver ? -1 : pending.ticks();
    }
  }

  /// Whether it has applied all that. False while it knows no leader. Any thread may call this.
  boolean isOver() {
    return isOver;
  }
}
