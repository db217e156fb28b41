package io.raftctl.statemachine;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A state machine with revisions, which runs on the thread of the node's loop and lives in its
/// heap. It tells the node which commands would delay heartbeats, and which ones free memory.
public interface StoreMachine extends StateMachine {

  /// Does a part of the work of the next command, if the command takes so long that it would delay
  /// heartbeats. The state does not change.
  ///
  /// @return whether [#apply] of this command takes a short time now; otherwise call this again
  boolean prepare(byte[] command);

  /// Whether the last [#prepare] waits for another thread, which will wake the loop.
  boolean isWaiting();

  /// Lets the prepared command run without its reply, if only that needs a corrupt value.
  ///
  /// @return whether this is the case
  default boolean dropUnreadableReply() {
    return false;
  }

  /// Names the place for large values, before the first command or state.
  void keepValuesIn(Values values);

  /// The computed size of the state in the heap, the same on all nodes. Any thread may call it.
  long heapBytes();

  /// Frees the memory of the state. [#restore] must follow before the next command.
  void discardState();

  /// Continues with a state that has the same content as the current one, and other blocks.
  default void useSealed(State same) {}

  /// Announces the next commands, so that the machine can fetch their data into the caches of the
  /// processor. The state does not change.
  default void prefetch(List<byte[]> commands) {}

  /// The reason why a command should not enter the log now, or null. For example, it may read so
  /// many keys that it would delay the heartbeats of every node. Any thread may call this. It
  /// changes nothing, and a command that is in the log runs anyway.
  @Nullable String reasonToRefuse(byte[] command);

  /// Whether a command does not increase the memory that this process needs. Only such commands are
  /// accepted when memory is short.
  boolean frees(byte[] command);

  /// The part of its quota that the state takes, in thousandths; 0 without a quota. From 1000 on,
  /// only commands for which [#frees] is true are accepted. Any thread may call it.
  int quotaPermille();

  /// From this place in the log on, all members of the cluster understand states with revisions and
  /// the requests that need them. Called again later, it has no effect.
  void beginRevisions();

  /// States whether, from this place in the log on, all members apply `incr` as release 0.6.0 does.
  /// That can end, because a restored cluster may have older members.
  default void allowExpiringCounters(boolean areAllowed) {}

  /// Continues the state of a lost cluster, which may have gone on after it had this state.
  ///
  /// @param revision the revision to continue with; 0 to keep the current one
  void beginRestored(long revision);

  /// The index of the last command that has deleted several keys; 0 if a compaction was requested
  /// since.
  default long lastBulkDeletion() {
    return 0;
  }
}
