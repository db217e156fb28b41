package io.raftctl.node;

import io.raftctl.api.NodeLog;
import io.raftctl.raft.Input;
import io.raftctl.raft.members.Configuration;
import java.time.Duration;
import java.util.List;

/// Receives the events of a node. The methods must not block. The node's threads call them, and
/// during the start also the thread that starts the node.
public interface NodeListener {
  /// The node starts with this incarnation. Called once, before its first message is sent.
  void begins(long incarnation);

  /// The loop is about to take its first turn.
  ///
  /// @param tick the length of its ticks
  /// @param wake lets the loop take a turn soon, even without input; any thread may call it
  default void starts(NodeLoop loop, Duration tick, Runnable wake) {}

  /// The next turn of the loop has these inputs.
  default void arrived(List<Input> inputs) {}

  /// The same with the ticks and the other inputs that the node adds.
  default void turnBegins(List<Input> inputs) {}

  /// Whether the node may send itself the read by which it learns that it has caught up.
  default boolean allowsOwnReads() {
    return true;
  }

  /// The loop has taken a turn.
  default void turned() {}

  /// Takes lines for the operator, such as a change of role, term or leader, or a damaged file.
  NodeLog log();

  /// The members by the last configuration in the node's log: called at the start and after each
  /// change.
  void membersChanged(Configuration members);

  /// The node has lost entries, and also asks the members of its last committed configuration for
  /// them.
  default void repairsFrom(Configuration committed) {}

  /// The node stopped because its disk failed or an invariant was violated. The process should
  /// exit.
  ///
  /// @param reason one line
  void halted(String reason, Throwable cause);
}
