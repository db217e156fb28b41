package io.raftctl.raft;

import io.raftctl.raft.log.RaftLog;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import java.util.List;
import java.util.function.ToLongFunction;

/// The rules of the paper that are one decision each.
///
/// Every real node uses [#ALL]. Only the simulator extends this class: it takes one rule away, so
/// that a student can see what the rule prevents. `ArchitectureTest` checks that.
public class Rules {
  public static final Rules ALL = new Rules();

  protected Rules() {}

  /// Whether a node asks if it could win before it begins a term (thesis §9.6).
  protected boolean asksFirst(RaftConfig.Features features) {
    return features.preVote();
  }

  /// Whether a follower restarts its election timeout for a message of an earlier term. Such a
  /// message is no sign of a current leader (Figure 2, Followers).
  protected boolean restartsTimeout(Message.WithTerm stale) {
    return false;
  }

  /// Whether a candidate's log contains everything that may be committed. The later last term
  /// decides, and only between equal terms the longer log (§5.4.1).
  protected boolean isUpToDate(EntryId lastOfCandidate, EntryId lastOfVoter) {
    return lastOfCandidate.compareTo(lastOfVoter) >= 0;
  }

  /// Whether a follower has the entry before the leader's new ones. Then both logs are equal up to
  /// that entry (§5.3).
  protected boolean continues(RaftLog log, Message.AppendEntries request) {
    return log.contains(request.previous());
  }

  /// The entries that replace the rest of a follower's log. They begin at the first conflict, so a
  /// late message deletes nothing (§5.3).
  protected List<Entry> toWrite(RaftLog log, Message.AppendEntries request) {
    return log.withoutMatchingPrefix(request.entries());
  }

  /// The last entry that a majority has synced (§5.3).
  protected long replicatedIndex(Configuration members, ToLongFunction<NodeId> syncedIndex) {
    return members.quorumIndex(syncedIndex);
  }

  /// Whether the leader of `term` may commit an entry that a majority has. An older entry is
  /// committed only together with a newer one of this term; otherwise a later leader could replace
  /// it (Figure 8, §5.4.2).
  protected boolean mayCommit(EntryId replicated, long term) {
    return replicated.term() == term;
  }

  /// The last round of heartbeats that a majority has answered. No other node led before that
  /// round, so the reads that waited for it are current (§8).
  protected long confirmedRound(Configuration members, ToLongFunction<NodeId> answeredRound) {
    return members.quorumIndex(answeredRound);
  }

  /// The first configuration of a change. If several voters change, it is a joint one (§6).
  ///
  /// @throws IllegalArgumentException if the change is invalid
  protected Configuration firstStep(MembershipChange change, Configuration before) {
    return change.from(before);
  }
}
