package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.progress.Progress;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Changes of the members, by the leader (§6; thesis §4).
///
/// Only one change happens at a time. It begins when the previous configuration is committed, and
/// when this leader has committed an entry of its own term. Otherwise two leaders could change the
/// same configuration in two ways, and each could find a majority (the "single-server bug" of
/// 2015). A change of several voters goes through a joint configuration. This leader or a later one
/// ends the joint configuration as soon as it is committed.
///
/// **The new voters must be reachable.** Suppose that one of three voters has crashed, and another
/// one is removed: of the two that are left only one answers, so nothing can be committed, not even
/// a correction. So a change of the voters waits until a majority of the new voters, in each half
/// of a joint configuration, has answered a round of heartbeats that began after the request.
/// Earlier answers prove nothing. The leader refuses the change if there is no such majority within
/// ten heartbeats, or within an election timeout if that is longer. A change that keeps the voters
/// needs no answers.
///
/// A leader that is removed keeps leading until its removal is committed, without counting itself.
/// Then it transfers its leadership.
///
/// A joining learner becomes a voter as soon as it has caught up. The configuration records that it
/// is joining, so a later leader completes the promotion. The promotion waits for the answers to
/// the next regular round of heartbeats. A joining learner that makes no progress for too long is
/// removed again, unless it is a member that rejoins. Other learners stay.
///
/// A member whose disk was emptied has lost its promises: its votes and acceptances. It is
/// recognized by its incarnation, which a leader records as soon as it has received a message from
/// the member. Nothing relies on a member with another incarnation, or without a record where
/// others have one. **A majority of recorded members still overlaps every other majority**: it is a
/// majority of the voters, and each recorded member is the same node in both
/// ([io.raftctl.raft.members.NodeIncarnation]).
final class Membership {
  /// A node that lacks no more entries and bytes than this has caught up. Entries that were
  /// committed within the last round trip do not count.
  private static final long CATCH_UP_ENTRIES = 1_000;

  private static final long CATCH_UP_BYTES = 1 << 20;

  /// A joining learner is removed if it makes no progress for so many election timeouts: a minute,
  /// if the timeout is 300 ms.
  private static final int STALLED_TIMEOUTS_MAX = 200;

  /// The new voters have at least the time of so many heartbeats to answer, as a node may get no
  /// processor time for a moment: 750 ms, if the interval is 75 ms.
  private static final int HEARTBEATS_MIN = 10;

  private final RaftState state;
  private final Election election;
  private final Reads reads;

  /// The configuration whose size [#nextBytesMax] has computed last, and that size.
  private @Nullable Configuration measured;

  private int measuredBytes;

  Membership(RaftState state, Election election, Reads reads) {
    this.state = state;
    this.election = election;
    this.reads = reads;
  }

  void request(Input.ChangeMembers request) {
    if (!(state.role instanceof Role.Leader leader)) {
      state.out.refused(request.ticket(), Effects.Reason.NOT_LEADER, state.leader());
    } else if (leader.transferring != null) {
      state.out.refused(request.ticket(), Effects.Reason.TRANSFERRING, state.id());
    } else if (!isSettled(leader) || isRequested(leader)) {
      state.out.refused(request.ticket(), Effects.Reason.CHANGE_UNDER_WAY, state.id());
    } else if (!state.members().hasSameMembers(request.before())) {
      state.out.refused(request.ticket(), Effects.Reason.MEMBERS_CHANGED, state.id());
    } else {
      begin(leader, request);
    }
  }

  /// Whether a requested change waits for answers. A change that the leader itself has begun does
  /// not count: a request replaces it.
  private static boolean isRequested(Role.Leader leader) {
    return leader.changing != null && leader.changing.ticket != null;
  }

  /// Whether no change is in progress.
  private boolean isSettled(Role.Leader leader) {
    return latestCommitted(leader) && !state.members().joint();
  }

  /// Whether the latest configuration is committed, as far as this leader can know.
  private boolean latestCommitted(Role.Leader leader) {
    return state.commitIndex >= leader.firstIndex
        && state.configurations.latestIndex() <= state.commitIndex;
  }

  private void begin(Role.Leader leader, Input.ChangeMembers request) {
    Configuration before = state.members();
    MembershipChange change = request.change();
    Configuration next;
    try {
      next = state.rules.firstStep(change, before);
    } catch (IllegalArgumentException invalid) {
      state.out.refused(request.ticket(), Effects.Reason.INVALID_CHANGE, state.id());
      return;
    }
    boolean unprepared =
        change.voters().stream()
            .anyMatch(node -> !before.votes(node) && !hasCaughtUp(leader, node));
    if (unprepared) {
      state.out.refused(request.ticket(), Effects.Reason.NOT_CAUGHT_UP, state.id());
    } else if (change.voters().equals(before.voters())) {
      leader.changing = null;
      appendChange(leader, request.ticket(), next);
    } else {
      await(leader, request.ticket(), next);
      reads.heartbeat(leader);
    }
  }

  /// Delays the change until the next round of heartbeats is answered.
  private void await(Role.Leader leader, @Nullable Long ticket, Configuration next) {
    int ticks = Math.max(state.answerTimeout(), HEARTBEATS_MIN * state.config.heartbeatTicks());
    leader.changing = new Role.Changing(next, ticket, leader.round + 1, ticks);
  }

  /// Called once a tick on a leader.
  void tick(Role.Leader leader) {
    leader.earlierCommits.addFirst(state.commitIndex);
    while (leader.earlierCommits.size() > state.distances.toAll(state.others()) + 1) {
      leader.earlierCommits.removeLast();
    }
    if (leader.changing != null) {
      leader.changing.ticksLeft--;
    }
  }

  /// Begins the change once a majority of the new voters, all with a recorded incarnation, has
  /// answered. Gives the change up after its timeout.
  private void beginIfAnswered(Role.Leader leader, Role.Changing changing) {
    Configuration next = changing.next;
    boolean decided =
        next.hasQuorum(node ->
            leader.answeredRound(node) >= changing.round && next.hasTrustedIncarnation(node));
    if (decided) {
      leader.changing = null;
      appendChange(leader, changing.ticket, next);
    } else if (changing.ticksLeft <= 0) {
      giveUp(leader, Effects.Reason.NO_QUORUM);
    }
  }

  /// Drops the waiting change, if there is one.
  private void giveUp(Role.Leader leader, Effects.Reason reason) {
    Role.Changing changing = leader.changing;
    leader.changing = null;
    if (changing != null && changing.ticket != null) {
      state.out.refused(changing.ticket, reason, state.id());
    }
  }

  private void appendChange(Role.Leader leader, @Nullable Long ticket, Configuration next) {
    EntryId id = append(leader, next);
    if (ticket == null) {
      return;
    }
    if (id == null) {
      state.out.refused(ticket, Effects.Reason.NO_ROOM, state.id());
    } else {
      state.out.accepted(ticket, id);
    }
  }

  /// Whether the node holds nearly all committed entries, so that commits need not wait for it when
  /// it becomes a voter (thesis §4.2.1).
  private boolean hasCaughtUp(Role.Leader leader, NodeId node) {
    Progress progress = leader.peers.get(node);
    return progress != null
        && !progress.silent()
        && progress.vouchedIndex() > 0
        && isSoonSent(progress.vouchedIndex() + 1, confirmableIndex(leader, node));
  }

  /// The commit index one round trip ago. While clients write, the leader cannot know yet whether a
  /// distant node has the later entries.
  private long confirmableIndex(Role.Leader leader, NodeId node) {
    int roundTripTicks = state.distances.to(node);
    return roundTripTicks == 0 || leader.earlierCommits.size() <= roundTripTicks
        ? state.commitIndex
        : leader.earlierCommits.stream().skip(roundTripTicks).findFirst().orElseThrow();
  }

  /// Whether these entries can be sent soon.
  private boolean isSoonSent(long first, long last) {
    if (first > last) {
      return true;
    }
    if (first < state.log.firstIndex() || last - first >= CATCH_UP_ENTRIES) {
      return false;
    }
    List<Entry> fitting = state.log.read(first, last, CATCH_UP_BYTES);
    return !fitting.isEmpty() && fitting.getLast().index() == last;
  }

  /// Whether to ignore a message: it comes from a removed node that does not know of its removal
  /// yet and campaigns (§6).
  ///
  /// Leaders are never ignored, because a removed node may lead until its removal is committed. Nor
  /// is an unknown node ignored: entries that this node lacks may make it a member.
  boolean ignores(Input.Received received) {
    NodeIdentity sender = received.sender();
    return received.message() instanceof Message.FromCandidate candidate
        && isRemoved(candidate)
        && (sender == null || !sender.hasReturnedAfter(state.members()));
  }

  /// Whether the candidate was removed.
  ///
  /// A later leader may have replaced a removal that is not committed. So such a removal does not
  /// count if the candidate has entries of a later term: its log may be the only one that can win.
  private boolean isRemoved(Message.FromCandidate candidate) {
    NodeId node = candidate.from();
    if (state.removedForCertain().contains(node)) {
      return true;
    }
    return state.members().removed().contains(node)
        && candidate.last().term() <= state.log.termAt(state.configurations.latestIndex());
  }

  /// Remembers what a member has sent about itself: its incarnation and its newest formats.
  void noteSender(Input.Received received) {
    NodeId from = received.message().from();
    Integer formats = state.seenFormats.get(from);
    if ((formats == null || formats != received.formats()) && state.members().contains(from)) {
      state.seenFormats.put(from, received.formats());
    }
    // The first entry must record each node whose vote has counted.
    boolean votes = received.message() instanceof Message.VoteReply reply && reply.granted();
    if (!votes && election.delaysFounding(received.sender())) {
      return;
    }
    long incarnation = received.incarnation();
    Long known = state.seenIncarnations.get(from);
    boolean news = known == null || known != incarnation;
    if (news && incarnation != NodeIncarnation.UNKNOWN && state.members().contains(from)) {
      state.seenIncarnations.put(from, incarnation);
    }
  }

  /// The message without the promises of a sender whose incarnation is not recorded: no quorum may
  /// rely on it. Null if nothing is left of the message.
  @Nullable Message trusted(Input.Received received) {
    Message message = received.message();
    if (!(message instanceof Message.Promise promise)
        || state.members().trusts(message.from(), received.incarnation())) {
      return message;
    }
    return switch (promise) {
      case Message.VoteReply _, Message.PreVoteReply _, Message.HeartbeatReply _ -> null;
      case Message.AppendAccepted accepted -> accepted.withoutPromise();
      case Message.RequestReadIndex question -> question.withoutPromise();
    };
  }

  /// Whether the node has answered within an election timeout. This leader itself counts as
  /// reachable.
  boolean isReachable(Role.Leader leader, NodeId node) {
    Progress progress = leader.peers.get(node);
    return node.equals(state.id()) || (progress != null && !progress.silent());
  }

  /// The ticks until no majority is reachable any more, if nobody answers; [Long#MAX_VALUE] if this
  /// leader is a majority alone.
  long reachableTicks(Role.Leader leader) {
    return state
        .members()
        .quorumIndex(node -> {
          Progress progress = leader.peers.get(node);
          return node.equals(state.id())
              ? Long.MAX_VALUE
              : progress == null ? 0 : progress.ticksToSilence();
        });
  }

  /// Continues a change, whichever leader has begun it. Called once a turn.
  void proceed(Role.Leader leader) {
    NodeIdentity rejoining = leader.rejoining;
    leader.rejoining = null; // The member asks again after each heartbeat.
    if (!latestCommitted(leader)) {
      return;
    }
    Configuration now = state.members();
    if (now.joint()) {
      append(leader, now.afterJoint());
    } else if (!now.votes(state.id())) {
      stepDownAsRemoved(leader);
    } else if (leader.transferring != null) {
      giveUp(leader, Effects.Reason.TRANSFERRING);
    } else if (recordMembers(leader, now)) {
      // The waiting change does not contain this record, so it has to begin again.
      giveUp(leader, Effects.Reason.CHANGE_UNDER_WAY);
    } else if (leader.changing != null) {
      beginIfAnswered(leader, leader.changing);
    } else if (rejoining != null && canRejoin(leader, rejoining.id())) {
      await(leader, null, now.rejoining(rejoining.id(), rejoining.incarnation()));
    } else {
      promoteOrRemoveJoining(leader, now);
    }
  }

  /// The others must be a majority of all voters. Otherwise the cluster would shrink with each lost
  /// disk, and the old directory may still be needed.
  private boolean canRejoin(Role.Leader leader, NodeId member) {
    Configuration now = state.members();
    return now.identity().isFounded()
        && now.hasQuorum(node -> !node.equals(member) && isReachable(leader, node));
  }

  /// Records the incarnations of members that have sent one and have no record yet, and the formats
  /// that all members understand.
  ///
  /// @return whether a record was appended
  private boolean recordMembers(Role.Leader leader, Configuration now) {
    boolean known = now.hasRecorded(state.seenIncarnations.keySet());
    if (known && now.formats() >= state.config.formats()) {
      return false; // The usual case, checked in every turn.
    }
    Configuration recorded = state.withCommonFormats(now.recording(state.seenIncarnations));
    return !recorded.equals(now)
        && append(leader, state.withOpening(recorded, leader.firstIndex)) != null;
  }

  /// The members that hold back the newest formats: they have sent an older version, or none.
  SortedSet<NodeId> withOldFormats() {
    Configuration now = state.members();
    int newest = state.config.formats();
    TreeSet<NodeId> old = new TreeSet<>();
    if (now.formats() < newest) {
      now.members().stream().filter(it -> state.formatsOf(it, now) < newest).forEach(old::add);
    }
    return old;
  }

  /// Promotes a joining learner that has caught up, and removes one that makes no progress.
  private void promoteOrRemoveJoining(Role.Leader leader, Configuration now) {
    for (NodeId joiner : now.joining()) {
      if (hasCaughtUp(leader, joiner)) {
        await(leader, null, MembershipChange.promotion(now, joiner).from(now));
        return;
      }
      if (hasStalled(leader, joiner) && now.rejoinsOf(joiner) == 0) {
        append(leader, MembershipChange.learnerRemoval(now, joiner).from(now));
        return;
      }
    }
  }

  private boolean hasStalled(Role.Leader leader, NodeId node) {
    Progress progress = leader.peers.get(node);
    int max = STALLED_TIMEOUTS_MAX * state.config.electionTicksMin();
    return progress != null && progress.stalledTicks() > max;
  }

  /// An upper limit for the data of the next configuration: it may be the one that waits.
  @SuppressWarnings("ReferenceEquality") // It is called in each turn.
  int nextBytesMax() {
    if (measured != state.members()) {
      measured = state.members();
      measuredBytes = ConfigurationFormat.nextBytesMax(measured);
    }
    Role.Changing changing = state.role instanceof Role.Leader leader ? leader.changing : null;
    return changing == null
        ? measuredBytes
        : Math.max(measuredBytes, ConfigurationFormat.nextBytesMax(changing.next));
  }

  /// @return the id of the entry; null if the disk has no room for it
  private @Nullable EntryId append(Role.Leader leader, Configuration next) {
    Entry entry = state.next(Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(next));
    if (!state.room.takes(entry)) {
      return null;
    }
    Configuration before = state.members();
    EntryId id = state.append(leader, entry);
    leader.vouchedBeforeChange.clear();
    leader.peers.forEach((node, it) -> leader.vouchedBeforeChange.put(node, it.vouchedIndex()));
    leader.peers.keySet().retainAll(state.others());
    // A new directory has none of the entries that the old one has accepted.
    leader.peers.keySet().removeIf(node -> next.rejoinsOf(node) > before.rejoinsOf(node));
    boolean hasNewMember = !leader.peers.keySet().containsAll(state.others());
    if (hasNewMember && state.log.firstIndex() > 1 && !state.isPeerCatchingUp()) {
      state.out.refreshSnapshot();
    }
    for (NodeId node : state.others()) {
      leader.peers.computeIfAbsent(node, _ -> election.progressFrom(id.index()));
    }
    // A majority of the old members has confirmed this leader. A majority of the new ones may not
    // have.
    leader.roundStarts.clear();
    leader.confirmed = null;
    return id;
  }

  /// Ends the leadership after this node's removal is committed. If a voter holds the whole log,
  /// this node tells it to campaign at once.
  private void stepDownAsRemoved(Role.Leader leader) {
    long last = state.log.lastIndex();
    leader
        .bestPrepared(state.members()::votes)
        .filter(successor -> leader.matchIndex(successor) == last)
        .ifPresent(successor ->
            state.out.sendNow(new Message.TimeoutNow(state.id(), successor, state.term)));
    election.follow(state.term, null);
  }
}
