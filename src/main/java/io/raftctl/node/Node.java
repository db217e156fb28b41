package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.node.snapshot.AppliedState;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.Entry;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.statemachine.Reply;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.session.SessionCommand;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A running node, as servers use it. Any thread may call any method. Only [#close] waits for other
/// threads, and only [#committed] reads the disk.
public interface Node extends AutoCloseable {
  /// Proposes a command, a cancellation or a change of access. `done` is called exactly once with
  /// the outcome, on a thread of the node or on the caller's thread, and must not block.
  ///
  /// @param timeout the time after which the outcome is [Answer.Indeterminate] if there is none yet
  void submit(SessionCommand command, Duration timeout, Consumer<? super Answer> done);

  /// Reads (thesis §6.4); `done` as in [#submit]. The answer reflects the state at the confirmed
  /// index or a later one, even if its text is produced later ([Reply#isMadeLater]).
  ///
  /// @param delayed called once the read is confirmed, if its answer takes time; must not block
  void read(
      byte[] command,
      Consistency consistency,
      Duration timeout,
      Runnable delayed,
      Consumer<? super Answer> done);

  /// Transfers the leadership, if this node leads; `done` as in [#submit], and [Answer.Done#reply]
  /// names the target.
  ///
  /// @param target the new leader, or null for the voter with the most complete log
  void transfer(@Nullable NodeId target, Duration timeout, Consumer<? super Answer> done);

  /// Changes the members, if this node leads; `done` as in [#submit], once the change is committed.
  ///
  /// @param before the members that the caller expects before the change
  void change(
      Configuration before,
      MembershipChange change,
      Duration timeout,
      Consumer<? super Answer> done);

  /// Returns the state once it contains everything that was committed before this call, as for a
  /// read (thesis §6.4). The state is immutable, so it may be written slowly.
  ///
  /// @param done called with the state, on a thread of the node; must not block
  /// @param failed called instead if there is no state
  void state(
      Duration timeout, Consumer<? super AppliedState> done, Consumer<? super Answer> failed);

  /// Looks up the result of a request, linearizably; `done` as in [#submit], with an
  /// [Answer.Known].
  ///
  /// @param since `since` of the request, or 0 if unknown
  void ask(RequestId id, long since, Duration timeout, Consumer<? super Answer> done);

  /// Takes a message from a peer. A full inbox drops it.
  void receive(Input.Received message);

  NodeStatus status();

  /// The clock by which this node counts time.
  NodeClock clock();

  /// The reason why the node has stopped, or null while it runs.
  @Nullable String halted();

  NodeCounters counters();

  /// Committed entries from `from` on: at least one if there is one, and about a megabyte at most.
  /// Empty if the log begins later: see [NodeStatus#firstIndex()].
  ///
  /// @throws DamagedEntryException if the first of them is damaged on disk
  List<Entry> committed(long from);

  /// Whether a committed command was applied. False if its session had expired, or its request was
  /// a repetition, cancelled, out of order or skipped. Null if this node does not know: the command
  /// is not applied yet, is part of the snapshot from which the state was loaded, or is so old that
  /// the node has forgotten it.
  @Nullable Boolean applied(long index);

  /// The access tokens and users of the cluster, as far as this node knows them. To know whether a
  /// token is missing, call [#hasCaughtUp] first.
  AccessTable access();

  /// Whether this node has applied everything that was committed before it began to lead, or to
  /// follow its leader. False after a start until then, and while it knows no leader.
  boolean hasCaughtUp();

  /// Whether this node has caught up at some time since its start. Until then, its state may be
  /// older than one that it has shown before the start.
  boolean hasCaughtUpOnce();

  /// Stops the node and closes the log. Commands in progress end as indeterminate.
  @Override
  void close();
}
