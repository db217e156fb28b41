package io.raftctl.raft;

import io.raftctl.raft.log.CommitConflict;
import io.raftctl.raft.progress.Progress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Replication of the log: the leader's side and the follower's (§5.3), and the commit (§5.4.2).
final class Replication {
  private final RaftState state;
  private final Election election;
  private final SnapshotTransfer snapshots;
  private final Repair repair;

  Replication(RaftState state, Election election, SnapshotTransfer snapshots, Repair repair) {
    this.state = state;
    this.election = election;
    this.snapshots = snapshots;
    this.repair = repair;
  }

  /// Appends a client's command to the log, if this node leads and has room.
  void propose(Input.Propose proposal) {
    if (!(state.role instanceof Role.Leader leader)) {
      state.out.refused(proposal.ticket(), Effects.Reason.NOT_LEADER, state.leader());
      return;
    }
    if (proposal.term() != Input.Propose.ANY_TERM && proposal.term() != state.term) {
      state.out.refused(proposal.ticket(), Effects.Reason.NOT_LEADER, state.id());
      return;
    }
    if (leader.transferring != null) {
      state.out.refused(proposal.ticket(), Effects.Reason.TRANSFERRING, state.id());
      return;
    }
    Entry entry = state.next(Entry.Kind.COMMAND, proposal.data());
    Effects.Reason full = fullDiskReason(leader);
    if (full != null && !(proposal.freesSpace() && hasLogSpace(leader, entry))) {
      state.out.refused(proposal.ticket(), full, state.id());
      return;
    }
    long limit = state.config.limits().uncommittedBytesMax();
    boolean over = leader.uncommittedBytes > 0 && leader.uncommittedBytes + entry.size() > limit;
    if (over || !state.room.takes(entry)) {
      state.out.refused(proposal.ticket(), Effects.Reason.BUSY, state.id());
      return;
    }
    state.out.accepted(proposal.ticket(), state.append(leader, entry));
  }

  /// The reason for which a full disk prevents commands, or null. A command that cannot be
  /// committed should not enter the log: its client could not learn its outcome.
  Effects.@Nullable Reason fullDiskReason(Role.Leader leader) {
    if (state.room.isShort()) {
      return Effects.Reason.NO_ROOM;
    }
    boolean decided = state.members().hasQuorum(node -> !leader.isShortOfRoom(node));
    return decided ? null : Effects.Reason.NO_ROOM_AT_QUORUM;
  }

  private boolean hasLogSpace(Role.Leader leader, Entry entry) {
    return state.room.takes(entry) && state.members().hasQuorum(leader::hasLogSpace);
  }

  /// Sends each peer the entries that it lacks, as far as its window allows. Called once a turn, so
  /// that all proposals of a turn travel together.
  void replicate(Role.Leader leader) {
    RaftConfig.Limits limits = state.config.limits();
    long last = lastToSend();
    // A peer with an empty log begins with a snapshot, even if the disk still has the entries. The
    // state machine may have been upgraded since they were applied.
    long first = Math.max(state.log.firstIndex(), state.snapshots.isEmpty() ? 1 : 2);
    for (Map.Entry<NodeId, Progress> peer : leader.peers.entrySet()) {
      Progress progress = peer.getValue();
      if (progress.needsSnapshot(first)) {
        snapshots.send(peer.getKey(), progress);
      } else {
        progress.endTransfer();
      }
      boolean readable = progress.nextIndex() >= first;
      while (readable
          && progress.nextIndex() <= last
          && progress.maySend(limits.inflightBytesMax())) {
        long bytesMax = progress.probing() ? 0 : limits.messageBytesMax(); // At least one entry.
        long next = progress.nextIndex();
        List<Entry> entries = state.log.read(next, last, bytesMax);
        readable = !entries.isEmpty();
        if (readable) {
          sendEntries(peer.getKey(), progress, entries);
        }
      }
    }
  }

  /// The last entry that may be sent. Usually entries need not be on the leader's own disk, because
  /// the voters know its term. But if the leader's vote alone is a majority, no other node knows
  /// the term, and the leader may forget it. Then it sends only synced entries: they prove the term
  /// in its log. Otherwise it could lead twice in the same term ([ReportedTerms]).
  private long lastToSend() {
    boolean decidesAlone = state.members().hasQuorum(state.id()::equals);
    return decidesAlone ? state.durable.index() : state.log.lastIndex();
  }

  private void sendEntries(NodeId peer, Progress progress, List<Entry> entries) {
    long next = entries.getFirst().index();
    EntryId previous = state.log.idAt(next - 1);
    state.out.sendNow(
        new Message.AppendEntries(
            state.id(), peer, state.term, previous, entries, state.commitIndex));
    progress.sent(entries.getLast().index(), Entry.size(entries));
    progress.sentCommit(Math.min(state.commitIndex, entries.getLast().index()));
  }

  /// Accepts the leader's entries if they continue this log; otherwise says where the logs may
  /// agree (§5.3).
  ///
  /// An acceptance is a promise on which a quorum may rest, so it leaves only after the accepted
  /// entries are synced. A rejection promises nothing and leaves at once. If this node can store
  /// none of the entries now, as on a full disk, there is no answer, and the leader tries again at
  /// a slow pace.
  void onAppendEntries(Message.AppendEntries request) {
    Role.Follower follower = election.onLeaderMessage(request.from());
    EntryId previous = request.previous();
    if (!state.rules.continues(state.log, request)) {
      assert previous.index() > state.commitIndex
          : new CommitConflict("the leader lacks our committed " + previous);
      EntryId hint = state.log.lastPossibleMatch(previous);
      state.out.sendNow(
          new Message.AppendRejected(state.id(), request.from(), state.term, previous, hint));
      return;
    }

    repair.repairEntries(request.entries(), request.from());
    List<Entry> fresh = state.rules.toWrite(state.log, request);
    List<Entry> fitting = state.fitting(allowed(fresh, request.commitIndex()));
    if (!fitting.isEmpty()) {
      long first = fitting.getFirst().index();
      assert first > state.commitIndex
          : new CommitConflict("a committed entry never changes, not even " + first);
      state.replaceFrom(first, fitting); // Discards entries of a deposed leader.
    }

    // Commit only entries that this message proves: after lastMatch, the log may still hold entries
    // of another leader.
    long lastMatch = request.lastMatch() - (fresh.size() - fitting.size());
    state.commitTo(Math.min(request.commitIndex(), lastMatch));
    if (fresh.isEmpty() || !fitting.isEmpty()) {
      state.accept(follower, lastMatch);
    }
  }

  /// The first of `entries`, as many as this node may store now; usually all.
  ///
  /// A node that has lost its term and vote waits for the members that its log names. So until it
  /// counts again, it neither stores a configuration nor replaces one before that is committed
  /// ([ReportedTerms]).
  private List<Entry> allowed(List<Entry> entries, long committed) {
    if (state.remembers() || entries.isEmpty()) {
      return entries;
    }
    boolean replaces = state.configurations.latestIndex() >= entries.getFirst().index();
    int count = 0;
    while (count < entries.size()) {
      Entry entry = entries.get(count);
      boolean changes = replaces || entry.kind() == Entry.Kind.CONFIGURATION;
      if (changes && entry.index() > committed) {
        break;
      }
      count++;
    }
    return entries.subList(0, count);
  }

  /// Asks for commit notices while clients would notice a late commit index. A follower with
  /// uncommitted entries repeats its acceptance, because its first reader may wait for them.
  void onLocalReaders(boolean exist) {
    state.wantsCommits = exist && state.config.features().hasShortcuts();
    if (state.wantsCommits
        && state.role instanceof Role.Follower follower
        && follower.heldIndex > state.commitIndex) {
      state.accept(follower, follower.heldIndex);
    }
  }

  void onAppendAccepted(Message.AppendAccepted reply) {
    if (state.role instanceof Role.Leader leader && reply.heldIndex() <= state.log.lastIndex()) {
      Progress progress = leader.peers.get(reply.from());
      if (progress != null) {
        progress.setWantsCommits(reply.wantsCommits());
        if (reply.counts()) {
          progress.accepted(reply.matchIndex(), reply.heldIndex());
          progress.vouched(reply.vouchedIndex());
          advanceCommit(leader);
        } else {
          progress.agreed(reply.matchIndex(), reply.heldIndex());
        }
      }
    }
  }

  void onAppendRejected(Message.AppendRejected reply) {
    Progress progress = state.role instanceof Role.Leader it ? it.peers.get(reply.from()) : null;
    if (progress != null) {
      EntryId hint = reply.lastPossibleMatch();
      // Entries before this log cannot be compared: the peer gets a snapshot.
      boolean known = hint.index() >= state.log.firstIndex() - 1;
      long match = known ? state.log.lastPossibleMatch(hint).index() : hint.index();
      progress.rejected(reply.previous().index(), match);
    }
  }

  /// Called after a sync. Only now does the leader count its own copies (thesis §10.2.1).
  void synced(long turn) {
    state.durable.synced(turn);
    if (state.role instanceof Role.Leader leader) {
      advanceCommit(leader);
    }
  }

  /// Commits the entries that a quorum has synced, if the last of them is of this term (§5.4.2).
  private void advanceCommit(Role.Leader leader) {
    long index = state.rules.replicatedIndex(state.members(), node -> synced(leader, node));
    if (index > state.commitIndex && state.rules.mayCommit(state.log.idAt(index), state.term)) {
      state.commitTo(index);
    }
  }

  /// The voters whose disks hold all entries up to `index`, as far as the leader knows. Voters that
  /// a later entry removes are among them: they may have been needed for the commit (§6).
  List<NodeId> holders(Role.Leader leader, long index) {
    return state.configurations.since(index).stream()
        .flatMap(members -> members.allVoters().stream())
        .distinct()
        .sorted()
        .filter(node ->
            (node.equals(state.id()) || leader.peers.containsKey(node))
                ? synced(leader, node) >= index
                : leader.vouchedBeforeChange.getOrDefault(node, 0L) >= index)
        .toList();
  }

  /// The last entry up to which a quorum may rely on the node's disk.
  private long synced(Role.Leader leader, NodeId node) {
    Progress progress = leader.peers.get(node);
    return progress == null ? state.durable.index() : progress.vouchedIndex();
  }
}
