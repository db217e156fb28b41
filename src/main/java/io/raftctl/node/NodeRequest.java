package io.raftctl.node;

import io.raftctl.api.RequestId;
import io.raftctl.raft.Input;
import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.statemachine.session.SessionCommand;
import org.jspecify.annotations.Nullable;

/// A request to a [Node]. Each one gets exactly one [Answer].
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public sealed interface NodeRequest {
  /// Proposes a command, a cancellation or a change of access.
  ///
  /// @param term as in [Input.Propose]
  record Submit(SessionCommand command, long term) implements NodeRequest {
    public Submit(SessionCommand command) {
      this(command, Input.Propose.ANY_TERM);
    }
  }

  /// Transfers the leadership, if this node leads. [Answer.Done#reply] names the new leader.
  ///
  /// @param target null for the voter with the most complete log
  record Transfer(@Nullable NodeId target) implements NodeRequest {}

  /// Changes the members, if this node leads. It is answered once the change is committed.
  ///
  /// @param before the members that the caller expects before the change
  record ChangeMembers(Configuration before, MembershipChange change) implements NodeRequest {}

  /// A request that changes nothing (thesis §6.4), so its outcome is never unknown.
  sealed interface Query extends NodeRequest {}

  /// Asks the state machine. The answer reflects the state at the confirmed index or a later one,
  /// even if its text is produced later.
  ///
  /// @param delayed called once the read is confirmed, if its answer takes time; must not block
  record Read(byte[] command, Consistency consistency, Runnable delayed) implements Query {}

  /// It is answered on the loop's thread, once all entries that are committed now are applied.
  record Confirm() implements Query {}

  /// Looks up a request in the sessions. The answer is an [Answer.Known].
  ///
  /// @param since `since` of that request, or 0 if it is unknown
  record StateOf(RequestId id, long since) implements Query {}
}
