package io.raftctl.raft;

import io.raftctl.raft.Input.Consistency;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.progress.Progress;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Reads without a write to the log (ReadIndex, thesis §6.4), and the heartbeats that confirm them.
///
/// A read is safe once the leader has (1) committed an entry of its own term, so that its commit
/// index covers everything committed before, and (2) received answers from a quorum **after** it
/// noted that index, so that no newer leader can have committed more. Each round of heartbeats has
/// its own number, and only answers to that round or a later one count. A late answer to an old
/// heartbeat proves nothing about the present.
///
/// A follower asks its leader for such an index, and answers from its own state once it has applied
/// that index. Its questions are numbered too. A question stays open until it is answered, however
/// long that takes, and is repeated under the same number. Each copy is sent after the question's
/// reads have arrived, so the answer to any copy is valid. Reads that arrive later belong to the
/// next question.
///
/// A question also shows that its sender was still in this term after its reads had arrived. So if
/// that follower and the leader are a quorum, as among three voters, the leader needs no round.
///
/// A round for reads goes only to the peers that have confirmed the last round, because the others
/// would answer in vain. All peers then get the next heartbeat early, in case one of those is down.
///
/// With a lease (thesis §6.4.1) the leader skips the round. A node that has answered a heartbeat
/// supports no other candidate for an election timeout. So for a little less than that, counted
/// from the **beginning** of a round that a quorum has answered, no other node leads. That relies
/// on clocks of similar speed; `LEASE_PERCENT` determines how much they may differ.
final class Reads {
  /// The largest number of waiting reads. Further ones are refused as busy.
  private static final int WAITING_MAX = 100_000;

  /// The length of a lease, in percent of the shortest election timeout. One tick is subtracted
  /// from it, because a follower may count one tick too early. The remaining percentage is the
  /// tolerance for clocks of different speed, and for a follower that wakes late: it may count two
  /// ticks too early.
  private static final int LEASE_PERCENT = 75;

  /// The time that a round without some peers may take beyond a round trip. The first tick may come
  /// at once.
  private static final int PARTIAL_ROUND_TICKS = 2;

  private final RaftState state;
  private final Election election;

  Reads(RaftState state, Election election) {
    this.state = state;
    this.election = election;
  }

  void request(Input.Read read) {
    // Without a snapshot there is no state, so not even a stale answer is possible.
    if (state.log.lacksSnapshot()) {
      state.out.refused(read.ticket(), Effects.Reason.NOT_LEADER, state.leader());
      return;
    }
    if (read.consistency() == Consistency.STALE) {
      state.out.readable(read.ticket(), 0);
      return;
    }
    switch (state.role) {
      case Role.Leader leader -> requestHere(leader, read);
      case Role.Follower follower when follower.leader != null -> {
        if (follower.waitingReads.size() + follower.askedReads.size() >= WAITING_MAX) {
          state.out.refused(read.ticket(), Effects.Reason.BUSY, follower.leader);
        } else {
          follower.waitingReads.add(read.ticket());
        }
      }
      case Role.Follower _, Role.PreCandidate _, Role.Candidate _ ->
          state.out.refused(read.ticket(), Effects.Reason.NOT_LEADER, null);
    }
  }

  private void requestHere(Role.Leader leader, Input.Read read) {
    if (read.consistency() == Consistency.LEASE && hasLease(leader)) {
      state.out.readable(read.ticket(), state.commitIndex);
    } else if (leader.waitingReads.size() + leader.roundReads.size() >= WAITING_MAX) {
      state.out.refused(read.ticket(), Effects.Reason.BUSY, state.id());
    } else {
      leader.waitingReads.add(new Role.Reader.Client(read.ticket()));
    }
  }

  /// Whether no other node can have begun to lead, by the clock at the beginning of this turn. All
  /// reads of this turn had arrived by then.
  private boolean hasLease(Role.Leader leader) {
    Role.RoundStart confirmed = leader.confirmed;
    long lasts = 10L * LEASE_PERCENT * state.config.electionTicksMin() - 1_000;
    return state.config.features().checkQuorum()
        && knowsCommitted(leader)
        && !leader.leaseVoid
        && confirmed != null
        && state.clock != null
        && state.clock - confirmed.milliTicks() < lasts;
  }

  /// In a restored cluster, reads also wait for the entry that raises the revision.
  private boolean knowsCommitted(Role.Leader leader) {
    RaftConfig.Restored restored = state.config.restored();
    return state.commitIndex >= leader.firstIndex
        && (restored == null || state.commitIndex >= restored.entryIndex());
  }

  /// Begins a round of heartbeats for the waiting reads. If a round is in progress, they wait for
  /// the next one, which comes with the next heartbeat at the latest. Called once a turn.
  void startRound(Role.Leader leader) {
    if (!knowsCommitted(leader) || !leader.roundReads.isEmpty() || leader.waitingReads.isEmpty()) {
      return;
    }
    if (state.config.features().hasShortcuts() && isQuorumWithLeader(leader.fastestPeers)) {
      int ticks = state.distances.toMajority(state.members()) + PARTIAL_ROUND_TICKS;
      leader.heartbeatTicksLeft = Math.min(leader.heartbeatTicksLeft, ticks);
      sendRound(leader, leader.fastestPeers);
    } else {
      heartbeat(leader);
    }
  }

  private boolean isQuorumWithLeader(Collection<NodeId> peers) {
    return state.members().hasQuorum(node -> node.equals(state.id()) || peers.contains(node));
  }

  /// Sends a heartbeat to every peer, which begins a new round.
  void heartbeat(Role.Leader leader) {
    leader.heartbeatTicksLeft = state.config.heartbeatTicks();
    if (leader.transferring != null) {
      leader.transferring.sent = false;
    }
    sendRound(leader, leader.peers.keySet());
  }

  private void sendRound(Role.Leader leader, Collection<NodeId> receivers) {
    leader.round++;
    if (state.clock != null) {
      leader.roundStarts.add(new Role.RoundStart(leader.round, state.clock));
    }
    if (knowsCommitted(leader)) {
      for (Role.Reader reader : leader.waitingReads) {
        leader.roundReads.add(new Role.RoundRead(reader, leader.round, state.commitIndex));
      }
      leader.waitingReads.clear();
    }
    for (Map.Entry<NodeId, Progress> peer : leader.peers.entrySet()) {
      if (receivers.contains(peer.getKey())) {
        // The peer cannot check the commit index itself, so it must not exceed the entries that
        // both logs share.
        long commit = Math.min(state.commitIndex, peer.getValue().matchIndex());
        state.out.sendNow(heartbeatTo(peer.getKey(), leader.round, commit));
        peer.getValue().sentCommit(commit);
      }
    }
    answer(leader); // A cluster of one node needs no answers.
  }

  /// Sends the commit index to the peers that ask for it, once all entries are committed. A busy
  /// leader sends no notices, because its next entries carry the index. Called once a turn.
  void sendCommitNotices(Role.Leader leader) {
    long commit = state.commitIndex;
    if (commit < state.log.lastIndex()) {
      return;
    }
    for (Map.Entry<NodeId, Progress> peer : leader.peers.entrySet()) {
      if (peer.getValue().awaitsCommit(commit)) {
        state.out.sendNow(heartbeatTo(peer.getKey(), Message.Heartbeat.NOTICE, commit));
        peer.getValue().sentCommit(commit);
      }
    }
  }

  private Message.Heartbeat heartbeatTo(NodeId peer, long round, long commit) {
    Long incarnation = state.members().incarnations().get(peer);
    if (incarnation == null) {
      return new Message.Heartbeat(state.id(), peer, state.term, round, commit);
    }
    long commitTerm = commit < state.log.firstIndex() - 1 ? 0 : state.log.termAt(commit);
    return new Message.Heartbeat(
        state.id(), peer, state.term, round, commit, commitTerm, incarnation);
  }

  void onHeartbeat(Message.Heartbeat heartbeat) {
    election.onLeaderMessage(heartbeat.from());
    // Without the term, an old copy of the directory could commit entries of a deposed leader.
    if (heartbeat.commitTerm() > 0 || heartbeat.incarnation() == NodeIncarnation.UNKNOWN) {
      state.commitTo(Math.min(heartbeat.commitIndex(), state.log.lastIndex()));
    }
    if (state.remembers() && heartbeat.round() != Message.Heartbeat.NOTICE) {
      state.out.sendNow(state.heartbeatReply(heartbeat.from(), heartbeat.round()));
    }
  }

  void onHeartbeatReply(Message.HeartbeatReply reply) {
    if (state.role instanceof Role.Leader leader && reply.round() <= leader.round) {
      Progress progress = leader.peers.get(reply.from());
      if (progress != null) {
        progress.roundAnswered(reply.round(), reply.shortOfRoom(), reply.takesDeletions());
        answer(leader);
      }
    }
  }

  private void answer(Role.Leader leader) {
    long answered = state.rules.confirmedRound(state.members(), leader::answeredRound);
    leader.noteConfirmed(answered);
    while (!leader.roundStarts.isEmpty() && leader.roundStarts.getFirst().round() <= answered) {
      leader.confirmed = leader.roundStarts.removeFirst();
    }
    while (!leader.roundReads.isEmpty() && leader.roundReads.getFirst().round() <= answered) {
      Role.RoundRead read = leader.roundReads.removeFirst();
      switch (read.reader()) {
        case Role.Reader.Client client -> state.out.readable(client.ticket(), read.index());
        case Role.Reader.Peer peer -> {
          if (leader.questions.remove(peer.id(), peer.number())) {
            state.out.sendNow(
                new Message.ReadIndexReply(
                    state.id(), peer.id(), state.term, peer.number(), read.index()));
          }
        }
      }
    }
  }

  /// Asks the leader about the waiting reads, unless a question is open. Called once a turn.
  void ask(Role.Follower follower) {
    if (follower.askedReads.isEmpty() && !follower.waitingReads.isEmpty()) {
      follower.askedReads.addAll(follower.waitingReads);
      follower.waitingReads.clear();
      follower.askedNumber = ++state.readNumber;
      sendQuestion(follower);
    }
  }

  private void sendQuestion(Role.Follower follower) {
    NodeId leader = Objects.requireNonNull(follower.leader, "reads wait where no leader is known");
    follower.askedTicksLeft = state.config.heartbeatTicks();
    boolean counts = state.remembers() && state.config.features().hasShortcuts();
    state.out.sendNow(
        new Message.RequestReadIndex(state.id(), leader, state.term, follower.askedNumber, counts));
  }

  /// Called once a tick on a follower. Repeats an open question, because the question or its answer
  /// may be lost.
  void tick(Role.Follower follower) {
    if (!follower.askedReads.isEmpty() && --follower.askedTicksLeft <= 0) {
      sendQuestion(follower);
    }
  }

  /// Handles a follower's question. A copy of its open question changes nothing. A new question
  /// replaces the old one, because the follower no longer needs that answer.
  void onRequestReadIndex(Message.RequestReadIndex request) {
    if (!(state.role instanceof Role.Leader leader)) {
      return;
    }
    if (knowsCommitted(leader) && confirmsLeader(request)) {
      state.out.sendNow(
          new Message.ReadIndexReply(
              state.id(), request.from(), state.term, request.number(), state.commitIndex));
      return;
    }
    Long open = leader.questions.put(request.from(), request.number());
    if (open == null || open != request.number()) {
      leader.waitingReads.removeIf(
          reader -> reader instanceof Role.Reader.Peer peer && peer.id().equals(request.from()));
      leader.waitingReads.add(new Role.Reader.Peer(request.from(), request.number()));
    }
  }

  private boolean confirmsLeader(Message.RequestReadIndex request) {
    return request.counts() && isQuorumWithLeader(List.of(request.from()));
  }

  void onReadIndexReply(Message.ReadIndexReply reply) {
    if (state.role instanceof Role.Follower follower
        && !follower.askedReads.isEmpty()
        && reply.number() == follower.askedNumber) {
      follower.askedReads.forEach(ticket -> state.out.readable(ticket, reply.index()));
      follower.askedReads.clear();
      follower.readIndex = Math.max(follower.readIndex, reply.index());
    }
  }

  /// Commits the last read index as soon as this log has that entry, so that its reads need not
  /// wait for a heartbeat. Only the leader writes entries of this term, so the logs agree up to
  /// there (§5.3). Called once a turn.
  void commitReadIndex(Role.Follower follower) {
    if (state.config.features().hasShortcuts()
        && follower.readIndex > state.commitIndex
        && state.log.contains(new EntryId(state.term, follower.readIndex))) {
      state.commitTo(follower.readIndex);
    }
  }
}
