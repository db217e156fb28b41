package io.raftctl.service.store.local;

import io.raftctl.node.Answer;
import io.raftctl.node.NodeStatus;
import io.raftctl.statemachine.Reply;
import io.raftctl.store.keyspace.KeySpace;
import io.raftctl.store.request.Request;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store of a node: writes go through the log, reads do not. Any thread may call.
public interface NodeStore {
  /// The keys as this node knows them; null until its log has begun the revisions.
  @Nullable KeySpace keySpace();

  /// The keys as this node knows them. They are empty, at revision 0, until there are revisions.
  default KeySpace keysOrNone() {
    KeySpace now = keySpace();
    return now == null ? KeySpace.EMPTY : now;
  }

  /// Calls the listener after each change of the keys of this node. The listener must return at
  /// once.
  void onChange(Runnable listener);

  /// Tells the node whether it has watches, which need the leader's commit index without delay.
  void setWatched(boolean isWatched);

  NodeStatus status();

  /// Proposes a write.
  ///
  /// @param done called with the reply once it is applied, on a thread of the node
  /// @param failed called instead if it is not applied, or if the outcome is unknown
  void submit(
      Request request,
      Duration timeout,
      Consumer<? super Reply> done,
      Consumer<? super Answer> failed);

  /// Reads linearizably.
  ///
  /// @param done called with keys that contain every write that ended before this call, on a thread
  ///   of the node
  /// @param failed called instead if this node cannot read them
  void read(Duration timeout, Consumer<? super KeySpace> done, Consumer<? super Answer> failed);
}
