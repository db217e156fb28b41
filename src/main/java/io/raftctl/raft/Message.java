package io.raftctl.raft;

import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.SnapshotMembers;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A message from one node to another.
///
/// The interfaces that a message implements decide how it is treated before `Raft.dispatch` hands
/// it to its handler.
public sealed interface Message {
  NodeId from();

  NodeId to();

  /// Whether the message can be large. Such messages travel on a connection of their own, so that
  /// they never delay the small messages that keep a leader.
  default boolean isBulk() {
    return this instanceof AppendEntries
        || this instanceof EntriesReply
        || this instanceof WithChunk;
  }

  /// A message that carries its sender's current term (§5.1).
  sealed interface WithTerm extends Message {
    long term();
  }

  /// A request for lost entries or for a part of a snapshot, or the answer to it. It needs no term,
  /// because an id names the same entry on all nodes and in all terms.
  sealed interface WithoutTerm extends Message {}

  /// A message that carries a part of a snapshot.
  sealed interface WithChunk extends Message {
    SnapshotChunk chunk();
  }

  /// A message that only the leader of its term sends.
  sealed interface FromLeader extends WithTerm {}

  /// A request for a vote or a pre-vote.
  sealed interface FromCandidate extends WithTerm, Urgent {
    /// The id of the sender's last entry.
    EntryId last();
  }

  /// An answer on which a quorum may rest.
  sealed interface Promise extends WithTerm {}

  /// A message that is needed to elect or keep a leader. Nodes handle it before other waiting
  /// messages.
  sealed interface Urgent extends Message {}

  /// A candidate asks for a vote (§5.2, §5.4.1).
  ///
  /// @param last the id of the candidate's last entry
  /// @param transfer whether the leader told the candidate to campaign ([TimeoutNow]); then voters
  ///   do not ignore the candidate because of that leader
  /// @param run identifies the candidate's process; the vote repeats it
  record RequestVote(NodeId from, NodeId to, long term, EntryId last, boolean transfer, long run)
      implements FromCandidate {}

  /// The answer to [RequestVote].
  ///
  /// @param incarnation the candidate's incarnation when it asked: the vote counts for no other
  ///   one. If the candidate's disk was emptied since, it could otherwise win the same term without
  ///   the log that the vote was for. [NodeIncarnation#UNKNOWN] in a refusal
  /// @param run that of the request: the vote counts for no later process, which may have lost its
  ///   term ([ReportedTerms]). [#ANY_RUN] in a refusal
  record VoteReply(NodeId from, NodeId to, long term, boolean granted, long incarnation, long run)
      implements Promise, Urgent {
    /// The run of a vote that names none, as those of release 0.7.0 do.
    public static final long ANY_RUN = 0;

    /// A refusal, or a vote for a candidate without an incarnation.
    public VoteReply(NodeId from, NodeId to, long term, boolean granted) {
      this(from, to, term, granted, NodeIncarnation.UNKNOWN, ANY_RUN);
    }
  }

  /// A node without a leader asks whether it would get the receiver's vote in the next term (thesis
  /// §9.6). The question begins no term and binds no node.
  ///
  /// @param term the sender's current term, one less than the term in which it would campaign
  /// @param last the id of the sender's last entry
  record RequestPreVote(NodeId from, NodeId to, long term, EntryId last) implements FromCandidate {}

  /// The answer to [RequestPreVote].
  ///
  /// @param term the answering node's term; if the answer is positive, it may be lower than the
  ///   asking node's
  /// @param askedTerm the term of the request, by which a late answer is recognized
  record PreVoteReply(NodeId from, NodeId to, long term, long askedTerm, boolean granted)
      implements Promise, Urgent {}

  /// The leader transfers its leadership: the receiver must campaign at once (thesis §3.10). The
  /// receiver holds the whole log, unless the leader transfers because of lost entries.
  record TimeoutNow(NodeId from, NodeId to, long term) implements FromLeader, Urgent {}

  /// The leader sends entries (§5.3).
  ///
  /// @param previous the id of the entry right before the first of `entries`
  /// @param entries at least one; they follow `previous` without a gap, and their terms neither
  ///   fall nor exceed the sender's
  /// @param commitIndex the leader's commit index
  record AppendEntries(
      NodeId from, NodeId to, long term, EntryId previous, List<Entry> entries, long commitIndex)
      implements FromLeader {
    /// @throws IllegalArgumentException if no leader could have sent these entries
    public AppendEntries {
      entries = List.copyOf(entries);
      EntryId before = previous;
      for (Entry entry : entries) {
        if (entry.index() != before.index() + 1 || entry.term() < before.term()) {
          throw new IllegalArgumentException("entry " + entry.id() + " cannot follow " + before);
        }
        before = entry.id();
      }
      if (entries.isEmpty() || before.term() > term || entries.getFirst().term() == 0) {
        throw new IllegalArgumentException("no leader of term " + term + " sends these entries");
      }
    }

    /// The index of the last entry that this message proves. After it, the receiver's log may still
    /// hold entries of another leader.
    public long lastMatch() {
      return previous.index() + entries.size();
    }
  }

  /// The follower's log agrees with the leader's.
  ///
  /// @param matchIndex up to here, the follower's disk holds all entries whole and synced, or a
  ///   snapshot of them
  /// @param vouchedIndex up to here, a quorum may rely on the follower. It exceeds `matchIndex`
  ///   only if the snapshot before the log is lost, which holds only committed entries
  /// @param heldIndex up to here, the follower's disk holds the ids of all entries, synced. It
  ///   exceeds `matchIndex` only if an entry is damaged or the snapshot before the log is lost
  /// @param counts false if nothing may rely on the follower: it has forgotten its promises
  ///   ([io.raftctl.raft.ReportedTerms]), or its incarnation is not recorded
  /// @param wantsCommits whether the follower asks for commit notices ([Heartbeat#NOTICE])
  record AppendAccepted(
      NodeId from,
      NodeId to,
      long term,
      long matchIndex,
      long vouchedIndex,
      long heldIndex,
      boolean counts,
      boolean wantsCommits)
      implements Promise {
    /// @throws IllegalArgumentException unless `matchIndex <= vouchedIndex <= heldIndex`
    public AppendAccepted {
      if (matchIndex > vouchedIndex || vouchedIndex > heldIndex) {
        throw new IllegalArgumentException("match " + matchIndex + " past held " + heldIndex);
      }
    }

    /// The acceptance of a follower that has the snapshot before its log, and no local readers.
    public AppendAccepted(
        NodeId from, NodeId to, long term, long matchIndex, long heldIndex, boolean counts) {
      this(from, to, term, matchIndex, matchIndex, heldIndex, counts, false);
    }

    /// The same acceptance, but nothing may rely on it.
    AppendAccepted withoutPromise() {
      return new AppendAccepted(
          from, to, term, matchIndex, vouchedIndex, heldIndex, false, wantsCommits);
    }
  }

  /// The follower's log does not hold the `previous` of an [AppendEntries].
  ///
  /// @param previous the id that it does not hold, by which a late rejection is recognized
  /// @param lastPossibleMatch the last entry of the follower at which the logs may still agree
  record AppendRejected(
      NodeId from, NodeId to, long term, EntryId previous, EntryId lastPossibleMatch)
      implements WithTerm {}

  /// The leader sends a part of a snapshot, because it no longer has the entries that the receiver
  /// lacks (§7).
  record InstallSnapshot(NodeId from, NodeId to, long term, SnapshotChunk chunk)
      implements FromLeader, WithChunk {}

  /// The answer to [InstallSnapshot]: how much of the snapshot the sender has, without a gap. Once
  /// it has installed the whole snapshot, it answers with [AppendAccepted] instead.
  ///
  /// @param last identifies the snapshot
  /// @param position the next byte that the sender lacks
  record SnapshotStored(NodeId from, NodeId to, long term, EntryId last, long position)
      implements WithTerm {}

  /// The leader is alive (§5.2). Heartbeats are separate from [AppendEntries], so that they do not
  /// wait for entries to be sent, and their answers do not wait for the disk.
  ///
  /// @param round counts up within the term. An answer to it proves that its sender still followed
  ///   this leader after the round began (thesis §6.4)
  /// @param commitIndex the leader's commit index, but not beyond the entries that the receiver is
  ///   known to share
  /// @param commitTerm the term of that entry; 0 if the leader's log no longer has it
  /// @param incarnation the receiver's incarnation, which has accepted that entry.
  ///   [NodeIncarnation#UNKNOWN] if it has no record; then `commitTerm` is 0
  record Heartbeat(
      NodeId from,
      NodeId to,
      long term,
      long round,
      long commitIndex,
      long commitTerm,
      long incarnation)
      implements FromLeader, Urgent {
    /// The round of a commit notice: a heartbeat that only brings the commit index, and gets no
    /// answer.
    public static final long NOTICE = 0;

    /// A heartbeat for a receiver without a record.
    public Heartbeat(NodeId from, NodeId to, long term, long round, long commitIndex) {
      this(from, to, term, round, commitIndex, 0, NodeIncarnation.UNKNOWN);
    }
  }

  /// The answer to [Heartbeat]. Old messages of a deposed leader are answered with round 0, so that
  /// this leader learns of the newer term.
  ///
  /// @param shortOfRoom whether the sender's disk is full ([io.raftctl.raft.DiskSpace])
  /// @param takesDeletions whether its disk is full, but its log still has space
  record HeartbeatReply(
      NodeId from, NodeId to, long term, long round, boolean shortOfRoom, boolean takesDeletions)
      implements Promise, Urgent {}

  /// A follower has reads of its own clients, and asks from which index on it may answer them
  /// (thesis §6.4).
  ///
  /// @param number counts up at the sender, from a random start; the answer repeats it
  /// @param counts whether the question also confirms the leader, as the answer to a heartbeat does
  record RequestReadIndex(NodeId from, NodeId to, long term, long number, boolean counts)
      implements Promise {
    /// The same question, but nothing may rely on it.
    RequestReadIndex withoutPromise() {
      return new RequestReadIndex(from, to, term, number, false);
    }
  }

  /// The answer to [RequestReadIndex], after a quorum has confirmed the leader: reads that came
  /// before the request was sent may be answered from a state that has applied `index`.
  record ReadIndexReply(NodeId from, NodeId to, long term, long number, long index)
      implements FromLeader {}

  /// The sender has lost entries, and asks any node that may hold them whole.
  ///
  /// @param lostFront whether the sender has also lost the snapshot before its log. Then the first
  ///   of `wanted` is the last entry of that snapshot: it is committed, and only a snapshot that is
  ///   not older replaces it
  record RequestEntries(NodeId from, NodeId to, List<EntryId> wanted, boolean lostFront)
      implements WithoutTerm {
    public RequestEntries {
      wanted = List.copyOf(wanted);
    }
  }

  /// The answer to [RequestEntries], up to about the size of one message.
  ///
  /// @param entries the wanted entries that the sender holds whole
  /// @param lacking the wanted entries that the sender does not hold whole
  /// @param firstIndex the first entry of the sender's log, as those before it are in a snapshot; 1
  ///   if the sender has lost that snapshot
  /// @param snapshot the sender's newest snapshot, if only a snapshot can replace a wanted entry;
  ///   else null
  /// @param lostMembers the members by the snapshot that the receiver has lost, while the sender
  ///   has no snapshot to offer in its place; else null
  record EntriesReply(
      NodeId from,
      NodeId to,
      List<Entry> entries,
      List<EntryId> lacking,
      long firstIndex,
      @Nullable Snapshot snapshot,
      @Nullable SnapshotMembers lostMembers)
      implements WithoutTerm {
    public EntriesReply {
      entries = List.copyOf(entries);
      lacking = List.copyOf(lacking);
    }
  }

  /// The sender has lost entries that only a snapshot of the receiver holds, and knows no leader
  /// that would send it. It asks for the part of the snapshot that begins at `position`.
  record RequestChunk(NodeId from, NodeId to, Snapshot snapshot, long position)
      implements WithoutTerm {
    /// @throws IllegalArgumentException if the snapshot ends before `position`
    public RequestChunk {
      if (position < 0 || position > snapshot.bytes()) {
        throw new IllegalArgumentException("byte %d of a %s".formatted(position, snapshot));
      }
    }
  }

  /// The answer to [RequestChunk].
  record ChunkReply(NodeId from, NodeId to, SnapshotChunk chunk)
      implements WithoutTerm, WithChunk {}

  /// A node that has lost its term and vote asks for the receiver's term
  /// ([io.raftctl.raft.ReportedTerms]). A learner without a leader sends it too, so that the voters
  /// know of the learner.
  ///
  /// @param term the latest term that the sender knows; it need not be on its disk
  /// @param number identifies this run of the sender; the answer repeats it. 0 if the answer does
  ///   not matter
  record RequestTerm(NodeId from, NodeId to, long term, long number) implements WithTerm {}

  /// The answer to [RequestTerm], from a node that remembers its own term.
  ///
  /// @param term the sender's term, synced
  /// @param members the members by the sender's log, usually with those whose removal may not be
  ///   committed
  /// @param addresses the members' addresses by the sender's log. The receiver has to ask all
  ///   members, and its own log need not have their addresses
  record TermReply(
      NodeId from,
      NodeId to,
      long term,
      long number,
      List<NodeId> members,
      Map<NodeId, String> addresses)
      implements WithTerm {
    public TermReply {
      members = List.copyOf(members);
      addresses = Collections.unmodifiableSortedMap(new TreeMap<>(addresses));
    }
  }
}
