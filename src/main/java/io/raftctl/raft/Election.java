package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.RestoreEntry;
import io.raftctl.raft.progress.Progress;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Elections: terms, votes and the change of roles (§5.1, §5.2, §5.4.1; thesis §4.2.3, §9.6).
final class Election {
  /// The number of rounds of pre-votes for which a node waits for all voters before it begins a
  /// cluster.
  private static final int BEGINNING_ROUNDS = 10;

  private final RaftState state;

  /// The rounds of pre-votes so far, while the log records no members.
  private int beginningRounds;

  Election(RaftState state) {
    this.state = state;
  }

  /// Becomes a follower in a term. Every node does that when it sees a newer term (§5.1).
  ///
  /// A vote belongs to its term: it is cleared when the term rises, and **only** then. A candidate
  /// that steps down within its term keeps its vote. Otherwise it could vote twice.
  Role.Follower follow(long term, @Nullable NodeId leader) {
    assert term >= state.term : "terms never fall";
    refuseReads(leader);
    endTransfer();
    endChange(leader);
    if (term > state.term) {
      state.term = term;
      state.vote = null;
    }
    Role.Follower follower = new Role.Follower(leader, state.electionTicks());
    state.role = follower;
    return follower;
  }

  /// Enters the newer term of a message. A follower without room keeps its running timeout, unless
  /// it then grants its vote. It waits longer than a candidate does, so a candidate that cannot win
  /// would otherwise keep it from ever campaigning.
  void onNewerTerm(Message.WithTerm message) {
    Role before = state.role;
    Role.Follower follower = follow(message.term(), null);
    if (message instanceof Message.RequestVote
        && state.room.isShort()
        && before instanceof Role.Follower waiting) {
      follower.ticksLeft = waiting.ticksLeft;
    }
  }

  /// Handles a message that only the leader of this term sends: follows the leader, restarts the
  /// election timeout, and supports no candidate for the shortest election timeout.
  Role.Follower onLeaderMessage(NodeId leader) {
    state.noVoteTicksLeft = state.config.electionTicksMin();
    state.leaderContactClock = state.clock;
    answerTransfer(leader);
    return switch (state.role) {
      case Role.Follower follower -> {
        assert follower.leader == null || follower.leader.equals(leader)
            : "two leaders in term " + state.term + ": " + follower.leader + " and " + leader;
        follower.leader = leader;
        follower.ticksLeft = state.electionTicks();
        yield follower;
      }
      case Role.PreCandidate _, Role.Candidate _ -> follow(state.term, leader);
      case Role.Leader _ ->
          throw new AssertionError("two leaders in term " + state.term + ": " + leader + ", me");
    };
  }

  /// Takes new round trip times. The running timeout of a follower or candidate becomes longer or
  /// shorter by the difference. A follower's timeout never ends before the follower may support
  /// another candidate, because the leader's lease may rely on that.
  void learnDistances(SortedMap<NodeId, Long> milliTicks) {
    int timeout = state.electionTimeout();
    int answerTimeout = state.answerTimeout();
    state.distances.learn(milliTicks);
    switch (state.role) {
      case Role.Follower follower -> {
        int ticksLeft = follower.ticksLeft + state.electionTimeout() - timeout;
        follower.ticksLeft = Math.max(state.noVoteTicksLeft, ticksLeft);
      }
      case Role.Candidate candidate -> candidate.ticksLeft += state.answerTimeout() - answerTimeout;
      case Role.PreCandidate _, Role.Leader _ -> {}
    }
  }

  /// Replaces the random timeout of a follower whose connection to the leader has failed, because
  /// the leader has probably crashed. The follower still waits for the shortest election timeout,
  /// on which the leader's lease may rely. The leader's next message starts a random timeout again.
  /// Without PreVote, timeouts stay random as in the paper.
  void onUnreachable(NodeId peer) {
    if (state.role instanceof Role.Follower follower
        && peer.equals(follower.leader)
        && state.noVoteTicksLeft > 0 // Otherwise each failed reconnection would delay the election.
        && state.config.features().preVote()
        && !state.room.isShort()) {
      follower.ticksLeft = state.noVoteTicksLeft + state.staggerTicks(peer);
    }
  }

  /// Called when a timeout passes without a leader or a won election. A node that may not campaign
  /// keeps waiting.
  void timeout() {
    if (!mayLead()) {
      follow(state.term, null);
      if (state.members().learners().contains(state.id())) {
        contactVoters();
      }
    } else if (state.rules.asksFirst(state.config.features())) {
      askForPreVotes();
    } else if (isFoundingBlocked()) {
      follow(state.term, null);
    } else {
      campaign(false);
    }
  }

  /// Requests the terms of the voters, although their answers do not matter. A voter that has lost
  /// its snapshot or an entry may not know its learners. After this message it knows a node from
  /// which it can request a copy.
  private void contactVoters() {
    for (NodeId voter : state.otherVoters()) {
      state.out.sendNow(new Message.RequestTerm(state.id(), voter, state.term, 0));
    }
  }

  /// Whether this node may campaign. All of this must hold:
  /// - No entry of its log is lost, since it could not send that entry to others (FAST'18).
  /// - It remembers its promises, and its directory is not an old copy.
  /// - The disk has room for the entry that opens a term.
  /// - Its own log records this node's incarnation, or no incarnations yet.
  /// - It is a voter in the committed configuration or a later one, and not a learner that rejoins.
  ///
  /// A node that an uncommitted entry removes may be the only one that holds this entry. The others
  /// cannot win against its log, so it has to lead until the removal is committed (thesis §4.2.2).
  /// Its own vote does not count then.
  boolean mayLead() {
    return !state.log.isDamaged()
        && state.remembers()
        && !state.isRolledBack
        && !state.members().learners().contains(state.id())
        && state.trustsItself()
        && state.room.takes(opening(state.log.lastIndex() + 1))
        && state.configurations.votesSince(state.commitIndex, state.id());
  }

  /// Asks whether this node could win an election, before it begins one (thesis §9.6). So a node
  /// that was cut off keeps its term, and a node that misses its leader's messages disturbs nobody.
  private void askForPreVotes() {
    refuseReads(null);
    Role.PreCandidate role = new Role.PreCandidate(state.contestedTicks());
    state.role = role;
    beginningRounds += beginsCluster() ? 1 : 0;
    EntryId last = state.log.last();
    for (NodeId peer : state.otherVoters()) {
      state.out.sendNow(new Message.RequestPreVote(state.id(), peer, state.term, last));
    }
    countPreVote(role, state.id());
  }

  /// Answers whether this node would vote for the sender in the next term. The answer binds
  /// nothing: term and vote stay as they are.
  void onRequestPreVote(Message.RequestPreVote request) {
    boolean leaderless = state.noVoteTicksLeft == 0 && !(state.role instanceof Role.Leader);
    boolean upToDate = isUpToDate(request);
    boolean granted = state.remembers() && leaderless && upToDate && request.term() >= state.term;
    state.out.sendNow(
        new Message.PreVoteReply(state.id(), request.from(), state.term, request.term(), granted));
  }

  void onPreVoteReply(Message.PreVoteReply reply) {
    boolean answersThis = reply.granted() && reply.askedTerm() == state.term;
    if (answersThis && state.role instanceof Role.PreCandidate role) {
      countPreVote(role, reply.from());
    }
  }

  private void countPreVote(Role.PreCandidate role, NodeId voter) {
    role.granted.add(voter);
    if (state.members().hasQuorum(role.granted::contains)
        && !awaitsVoters()
        && !isFoundingBlocked()) {
      campaign(false);
    }
  }

  /// Whether this node is about to begin a cluster, and other voters may still answer.
  ///
  /// Only members that the first entry records count from then on, until a leader records the
  /// others. If the first leader failed before that, the members without a record could elect
  /// nobody.
  private boolean awaitsVoters() {
    return beginsCluster()
        && beginningRounds <= BEGINNING_ROUNDS
        && !state.seenIncarnations.keySet().containsAll(state.members().allVoters());
  }

  private boolean isFoundingBlocked() {
    return state.isFoundingBlocked && beginsCluster() && !state.log.isDamaged();
  }

  /// Whether a candidate has all that this node has. If a peer has data, the candidate needs more.
  private boolean isUpToDate(Message.FromCandidate request) {
    EntryId last = state.log.last();
    return state.rules.isUpToDate(request.last(), last)
        && !(isFoundingBlocked() && request.last().equals(last));
  }

  /// Whether the sender has data that a cluster founded by this node would lack. This node then
  /// keeps waiting for all voters, so that [Input.FoundingBlocked] arrives in time.
  boolean delaysFounding(@Nullable NodeIdentity sender) {
    return sender != null
        && beginsCluster()
        && (sender.cluster().isFounded()
            || (state.config.origin() == 0 && !sender.cluster().isEmpty()));
  }

  /// Whether a term that this node opens would be the first one of its cluster. Then the log is
  /// empty, or it has only the entries with which all nodes of a recovered cluster begin.
  private boolean beginsCluster() {
    return state.members().incarnations().isEmpty()
        && state.config.incarnation() != NodeIncarnation.UNKNOWN;
  }

  /// Whether to ignore a candidate (thesis §4.2.3): this node has recently had a message from a
  /// leader, or leads with a quorum. Such a request does not even change the term.
  boolean mustIgnore(Message.RequestVote request) {
    boolean ignores = state.noVoteTicksLeft > 0 || state.role instanceof Role.Leader;
    return ignores && !request.transfer() && state.config.features().checkQuorum();
  }

  /// Campaigns at the leader's request (thesis §3.10). This node holds the leader's whole log,
  /// unless the leader has lost entries and could not wait for that.
  void onTimeoutNow(Message.TimeoutNow message) {
    if (state.role instanceof Role.Follower follower
        && message.from().equals(follower.leader)
        && mayLead()) {
      campaign(true);
    }
  }

  /// Starts an election in the next term (§5.2).
  ///
  /// @param transfer whether the leader of the previous term has asked for it
  private void campaign(boolean transfer) {
    refuseReads(null);
    state.term++;
    state.vote = state.id();
    state.role = new Role.Candidate(state.turn, state.candidateTicks());
    EntryId last = state.log.last();
    for (NodeId peer : state.otherVoters()) {
      state.out.sendAfterSync(
          new Message.RequestVote(state.id(), peer, state.term, last, transfer, state.run));
    }
  }

  /// Votes for a candidate if this node is a follower that has not voted for another candidate in
  /// this term, and if the candidate's log contains everything that may be committed (§5.4.1).
  ///
  /// @param incarnation the candidate's incarnation
  void onRequestVote(Message.RequestVote request, long incarnation) {
    boolean free = state.remembers() && (state.vote == null || state.vote.equals(request.from()));
    boolean upToDate = isUpToDate(request);
    if (free && upToDate && state.role instanceof Role.Follower follower) {
      state.vote = request.from();
      follower.ticksLeft = state.electionTicks();
      state.out.sendAfterSync(
          new Message.VoteReply(
              state.id(), request.from(), state.term, true, incarnation, request.run()));
    } else {
      state.out.sendNow(new Message.VoteReply(state.id(), request.from(), state.term, false));
      if (state.role instanceof Role.Candidate candidate) {
        onOtherCandidate(candidate, request);
      }
    }
  }

  /// Shortens the timeout when another candidate of this term asks for a vote. The vote may be
  /// split, and a whole timeout would only prolong the time without a leader. If the other
  /// candidate wins, its heartbeat arrives in time. The timeout stays as it is if the other
  /// candidate's log is more up-to-date: this node could not win against the other candidate, and a
  /// new term would only delay the other candidate's election.
  private void onOtherCandidate(Role.Candidate candidate, Message.RequestVote request) {
    if (request.last().compareTo(state.log.last()) <= 0) {
      candidate.ticksLeft = Math.min(candidate.ticksLeft, state.contestedTicks());
    }
  }

  void onVoteReply(Message.VoteReply reply) {
    boolean isForThisRun = reply.run() == state.run || reply.run() == Message.VoteReply.ANY_RUN;
    boolean mine = isForThisRun && reply.incarnation() == state.config.incarnation();
    if (state.role instanceof Role.Candidate candidate && reply.granted() && mine) {
      count(candidate, reply.from());
    }
  }

  /// Counts a candidate's vote for itself, once that vote is synced.
  void synced(long turn) {
    if (state.role instanceof Role.Candidate candidate && candidate.turn <= turn) {
      count(candidate, state.id());
    }
  }

  private void count(Role.Candidate candidate, NodeId voter) {
    candidate.granted.add(voter);
    if (state.members().hasQuorum(candidate.granted::contains)
        && hasRoomToLead()
        && !isFoundingBlocked()) {
      lead();
    }
  }

  private boolean hasRoomToLead() {
    RaftConfig.Restored restored = state.config.restored();
    boolean restores = restored != null && state.log.lastIndex() < restored.entryIndex();
    long needed = restores ? DiskSpace.bytesOf(RestoreEntry.BYTES) : 0;
    return state.room.without(opening(state.log.lastIndex() + 1)).bytes() >= needed;
  }

  /// Becomes the leader, and opens the term with an entry of its own. Only a commit in its own term
  /// tells a leader which earlier entries are committed (§5.4.2, §8).
  private void lead() {
    long first = state.log.lastIndex() + 1;
    Role.Leader leader = new Role.Leader(first, state.role.votes());
    for (NodeId peer : state.others()) {
      leader.peers.put(peer, progressFrom(first));
    }
    state.role = leader;
    answerTransfer(state.id());
    appendRestoreEntryIfDue(leader); // An earlier leader may have passed on only its first entry.
    state.append(leader, opening(first));
    appendRestoreEntryIfDue(leader);
  }

  /// The [RestoreEntry] has a fixed index. So each log has it at most once, and before any command
  /// of the new cluster.
  private void appendRestoreEntryIfDue(Role.Leader leader) {
    RaftConfig.Restored restored = state.config.restored();
    if (restored != null && state.log.lastIndex() + 1 == restored.entryIndex()) {
      state.append(leader, state.next(Entry.Kind.NO_OP, restored.entry().encode()));
    }
  }

  /// Creates the entry that opens a term. It adds this term to the openings of the log; with older
  /// formats it is usually empty. The first entry of a cluster also records the incarnations of the
  /// members, so that every node that holds any entry of the cluster knows on which members a
  /// quorum may rest. The first entry of every term may record newer formats, and raises an old log
  /// to the floor.
  ///
  /// It does not change the voters, so no commit in this term is needed before it.
  private Entry opening(long firstIndex) {
    Configuration now = state.members();
    boolean first = beginsCluster() && now.hasQuorum(state.seenIncarnations::containsKey);
    Configuration recorded =
        state.withCommonFormats(first ? now.recording(state.seenIncarnations) : now);
    Configuration opened = state.withOpening(recorded, firstIndex);
    return opened.equals(now)
        ? state.next(Entry.Kind.NO_OP, new byte[0])
        : state.next(
            Entry.Kind.CONFIGURATION, ConfigurationFormat.encode(opened, recorded.equals(now)));
  }

  /// Called once a tick on a node that has lost its term and vote: asks the members that have not
  /// reported their terms.
  void rejoin(ReportedTerms reportedTerms) {
    if (reportedTerms.tick(state.config.heartbeatTicks())) {
      for (NodeId peer : awaited(reportedTerms)) {
        state.out.sendNow(
            new Message.RequestTerm(state.id(), peer, state.term, reportedTerms.number()));
      }
      regain(reportedTerms);
    }
  }

  /// The members that have not reported their terms to this node, which has lost its own.
  SortedSet<NodeId> awaited(ReportedTerms reportedTerms) {
    return reportedTerms.missing(state.members(), state.removedForCertain());
  }

  /// Reports this node's term, once it is synced. A node that has lost its own term has nothing to
  /// report.
  void onRequestTerm(Message.RequestTerm request) {
    if (state.remembers()) {
      SortedSet<NodeId> members = new TreeSet<>();
      SortedMap<NodeId, String> addresses = new TreeMap<>();
      for (Configuration configuration : reportedTo(request.from())) {
        members.addAll(configuration.members());
        addresses.putAll(configuration.addresses());
      }
      state.out.sendAfterSync(
          new Message.TermReply(
              state.id(),
              request.from(),
              state.term,
              request.number(),
              List.copyOf(members),
              addresses));
    }
  }

  /// The configurations whose members a node that has lost its term must ask.
  ///
  /// They include members whose removal may not be committed ([ReportedTerms]). After a restart,
  /// that is every removal since the last snapshot. The wait for a removed node then ends with the
  /// next commit. So only the latest members count if the others can commit nothing without the
  /// node that asks: it could wait forever.
  private List<Configuration> reportedTo(NodeId asking) {
    Configuration latest = state.members();
    return latest.hasQuorum(node -> !node.equals(asking))
        ? state.configurations.since(state.commitIndex)
        : List.of(latest);
  }

  void onTermReply(Message.TermReply reply, @Nullable NodeIdentity sender) {
    if (state.reportedTerms != null) {
      state.reportedTerms.take(reply, sender == null ? List.of() : sender.records().keySet());
      regain(state.reportedTerms);
    }
  }

  /// Ends the wait once all members have reported their terms. In the highest of these terms this
  /// node may have voted for any candidate, so it records a vote for itself and does not campaign
  /// in that term.
  ///
  /// A node that has also lost its snapshot does not know all members, and first waits until a peer
  /// has sent them.
  private void regain(ReportedTerms reportedTerms) {
    if (state.knowsMembers() && awaited(reportedTerms).isEmpty()) {
      assert state.term >= reportedTerms.termMax() : "each report has raised the term";
      state.vote = state.term == reportedTerms.termMax() ? state.id() : null;
      state.reportedTerms = null;
      if (state.role instanceof Role.Follower follower && follower.heldIndex > 0) {
        state.accept(follower, follower.heldIndex); // From now on a quorum may rely on it.
      }
    }
  }

  /// The progress of a new peer, about which nothing is known. The entry at `next` is sent first.
  Progress progressFrom(long next) {
    return new Progress(next, state.config.heartbeatTicks(), state.answerTimeout());
  }

  /// Refuses the waiting reads, because a node that changes its role cannot confirm them any more.
  private void refuseReads(@Nullable NodeId leader) {
    switch (state.role) {
      case Role.Follower follower -> {
        refuseReads(follower.askedReads, leader);
        refuseReads(follower.waitingReads, leader);
      }
      case Role.Leader deposed -> {
        deposed.waitingReads.forEach(reader -> refuseRead(reader, leader));
        deposed.roundReads.forEach(read -> refuseRead(read.reader(), leader));
      }
      case Role.PreCandidate _, Role.Candidate _ -> {}
    }
  }

  private void refuseRead(Role.Reader reader, @Nullable NodeId leader) {
    switch (reader) {
      case Role.Reader.Client client -> refuseReads(List.of(client.ticket()), leader);
      case Role.Reader.Peer _ -> {} // The follower learns of the new term, and asks its leader.
    }
  }

  private void refuseReads(List<Long> tickets, @Nullable NodeId leader) {
    tickets.forEach(ticket -> state.out.refused(ticket, Effects.Reason.NOT_LEADER, leader));
  }

  /// Ends a transfer because this node stops leading. If the target was told to campaign, it may
  /// win at any time from now on, so the request is answered once the next leader is known.
  private void endTransfer() {
    Role.Transferring transferring =
        state.role instanceof Role.Leader deposed ? deposed.transferring : null;
    if (transferring == null || transferring.ticket == null) {
      return;
    }
    if (transferring.told) {
      state.openTransfer = new Effects.Transferred(transferring.ticket, transferring.target);
    } else {
      state.out.refused(transferring.ticket, Effects.Reason.NOT_LEADER, null);
    }
  }

  /// Answers the request for the transfer with which this node stopped leading. The target cannot
  /// win the term of another leader, so the transfer has failed if another node leads.
  private void answerTransfer(NodeId leader) {
    Effects.Transferred open = state.openTransfer;
    if (open == null) {
      return;
    }
    state.openTransfer = null;
    if (open.target().equals(leader)) {
      state.out.transferred(open.ticket(), leader);
    } else {
      state.out.refused(open.ticket(), Effects.Reason.NOT_LEADER, leader);
    }
  }

  /// Refuses a change of the members that still waits for answers.
  private void endChange(@Nullable NodeId leader) {
    Role.Changing changing = state.role instanceof Role.Leader deposed ? deposed.changing : null;
    if (changing != null && changing.ticket != null) {
      state.out.refused(changing.ticket, Effects.Reason.NOT_LEADER, leader);
    }
  }
}
