package io.raftctl.node.events;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.Message;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import org.jspecify.annotations.Nullable;

/// The reason for which a node gives a candidate no vote. If there are several, the first in the
/// order of [Reason].
///
/// @param own the last entry of the node that refuses
/// @param theirs the last entry of the candidate
public record VoteRefusal(Reason reason, EntryId own, EntryId theirs) {
  /// The rule that forbids the vote.
  public enum Reason {
    /// The term of the request is over (§5.1).
    TERM,
    /// The node has voted for another candidate in this term (§5.2).
    VOTED,
    /// The candidate's log is less up-to-date than the node's log (§5.4.1).
    LOG,
    /// The node has lost its term and vote, and waits until all other members have reported their
    /// terms.
    FORGOTTEN,
    /// The node leads, or has recently had a message from a leader (thesis §4.2.3).
    LEADER
  }

  /// The reason for which a node has just refused this request; null if none of the reasons
  /// applies, for example because the node has changed since.
  static @Nullable VoteRefusal of(Message.FromCandidate request, Raft raft) {
    Reason reason =
        switch (request) {
          case Message.RequestVote it -> ofVote(it, raft);
          case Message.RequestPreVote it -> ofPreVote(it, raft);
        };
    return reason == null ? null : new VoteRefusal(reason, raft.last(), request.last());
  }

  private static @Nullable Reason ofVote(Message.RequestVote request, Raft raft) {
    if (request.term() < raft.term()) {
      return Reason.TERM;
    }
    NodeId vote = raft.vote();
    return vote == null || vote.equals(request.from())
        ? ofDisk(request.last(), raft)
        : Reason.VOTED;
  }

  private static Reason ofPreVote(Message.RequestPreVote request, Raft raft) {
    Reason reason = request.term() < raft.term() ? Reason.TERM : ofDisk(request.last(), raft);
    return reason == null ? Reason.LEADER : reason;
  }

  private static @Nullable Reason ofDisk(EntryId theirs, Raft raft) {
    if (!raft.isUpToDate(theirs)) {
      return Reason.LOG;
    }
    return raft.awaitedTerms() == null ? null : Reason.FORGOTTEN;
  }
}
