package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.progress.Progress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The role of a node in its term (§5.1), with the state that only this role has. Each change of
/// role creates a new object, so no state of an old role remains.
sealed interface Role {

  /// The nodes that vote for this one, or that have elected it.
  default Set<NodeId> votes() {
    return Set.of();
  }

  /// Follows a leader, or waits for one.
  final class Follower implements Role {
    /// The leader of this term. Once it is known, it never changes.
    @Nullable NodeId leader;

    int ticksLeft;

    /// Up to here, the log is known to agree with the leader's, damaged entries included.
    long heldIndex;

    /// Reads for which the leader was not asked yet.
    final List<Long> waitingReads = new ArrayList<>();

    /// Reads for which the leader was asked under `askedNumber`, until it answers.
    final List<Long> askedReads = new ArrayList<>();

    long askedNumber;

    /// After so many ticks without an answer the question is repeated.
    int askedTicksLeft;

    /// The highest read index that the leader has sent. That entry is committed, and of this term.
    long readIndex;

    Follower(@Nullable NodeId leader, int ticksLeft) {
      this.leader = leader;
      this.ticksLeft = ticksLeft;
    }
  }

  /// Asks whether it would get the votes of a majority, before it begins a term (thesis §9.6).
  final class PreCandidate implements Role {
    final Set<NodeId> granted = new TreeSet<>();
    int ticksLeft;

    PreCandidate(int ticksLeft) {
      this.ticksLeft = ticksLeft;
    }

    @Override
    public Set<NodeId> votes() {
      return granted;
    }
  }

  /// Asks for votes.
  final class Candidate implements Role {
    /// The turn that wrote this candidate's vote for itself; the vote counts once that is synced.
    final long turn;

    final Set<NodeId> granted = new TreeSet<>();
    int ticksLeft;

    Candidate(long turn, int ticksLeft) {
      this.turn = turn;
      this.ticksLeft = ticksLeft;
    }

    @Override
    public Set<NodeId> votes() {
      return granted;
    }
  }

  /// Replicates its log to its peers.
  final class Leader implements Role {
    /// The entry that opened the term. Once it is committed, this leader knows all committed
    /// entries (§8).
    final long firstIndex;

    /// The nodes that have elected this leader.
    private final Set<NodeId> votes;

    final SortedMap<NodeId, Progress> peers = new TreeMap<>();

    /// The last entry that each peer had on disk when the latest configuration was appended. It
    /// serves only to report which removed voters have helped to commit an entry.
    final TreeMap<NodeId, Long> vouchedBeforeChange = new TreeMap<>();

    /// The size of this leader's own entries that are not handed out to be applied yet.
    long uncommittedBytes;

    int heartbeatTicksLeft;

    /// The commit indexes at the last ticks, the newest first. There are as many as the longest
    /// round trip has ticks, and one more.
    final Deque<Long> earlierCommits = new ArrayDeque<>();

    /// The last heartbeat round begun.
    long round;

    /// The last round that a quorum has answered, and the peers that had answered it by then.
    private long confirmedRound;

    final List<NodeId> fastestPeers = new ArrayList<>();

    /// Reads that wait for a round to begin.
    final Deque<Reader> waitingReads = new ArrayDeque<>();

    /// Reads under way, oldest round first.
    final Deque<RoundRead> roundReads = new ArrayDeque<>();

    /// The number of each follower's open question for a read index.
    final SortedMap<NodeId, Long> questions = new TreeMap<>();

    /// The starts of the rounds that no quorum has answered yet, oldest first. The next field is
    /// the last round that a quorum has answered, or null.
    final Deque<RoundStart> roundStarts = new ArrayDeque<>();

    @Nullable RoundStart confirmed;

    /// Whether a node was told to campaign in this term. The message may arrive late, and the
    /// voters then elect that node although they still follow this leader. So the leader has no
    /// lease for the rest of its term.
    boolean leaseVoid;

    /// The transfer under way, or null.
    @Nullable Transferring transferring;

    /// The change of the members that waits for answers of the new voters, or null.
    @Nullable Changing changing;

    /// The member that has asked in this turn to rejoin with a new data directory, or null.
    @Nullable NodeIdentity rejoining;

    Leader(long firstIndex, Set<NodeId> votes) {
      this.firstIndex = firstIndex;
      this.votes = votes;
    }

    @Override
    public Set<NodeId> votes() {
      return votes;
    }

    /// The most up-to-date peer among those that answer and that `mayBe` accepts.
    Optional<NodeId> bestPrepared(Predicate<NodeId> mayBe) {
      return peers.keySet().stream()
          .filter(mayBe)
          .filter(peer -> !progress(peer).silent())
          .max(Comparator.comparingLong(this::matchIndex));
    }

    /// Whether a peer has reported a full disk.
    boolean isShortOfRoom(NodeId node) {
      Progress progress = peers.get(node);
      return progress != null && progress.shortOfRoom();
    }

    /// Whether a node still accepts commands, although its disk may be full.
    boolean hasLogSpace(NodeId node) {
      Progress progress = peers.get(node);
      return progress == null || !progress.shortOfRoom() || progress.takesDeletions();
    }

    /// Whether a peer has reported that its disk has room.
    boolean knowsRoom(NodeId node) {
      Progress progress = peers.get(node);
      return progress != null && progress.round() > 0 && !progress.shortOfRoom();
    }

    /// The last round of heartbeats that the node has answered. This leader itself counts as having
    /// answered every round.
    long answeredRound(NodeId node) {
      Progress progress = peers.get(node);
      return progress == null ? round : progress.round();
    }

    /// Notes that a quorum has answered this round.
    void noteConfirmed(long answered) {
      if (answered > confirmedRound) {
        confirmedRound = answered;
        fastestPeers.clear();
        fastestPeers.addAll(peers.keySet());
        fastestPeers.removeIf(peer -> answeredRound(peer) < answered);
      }
    }

    /// The last entry that the peer is known to have synced.
    long matchIndex(NodeId peer) {
      return progress(peer).matchIndex();
    }

    private Progress progress(NodeId peer) {
      return Objects.requireNonNull(peers.get(peer), peer::value);
    }
  }

  /// The origin of a read.
  sealed interface Reader {
    /// A client of this node.
    record Client(long ticket) implements Reader {}

    /// A follower with clients of its own.
    record Peer(NodeId id, long number) implements Reader {}
  }

  /// A read that may be answered from `index` once a quorum has answered `round`.
  record RoundRead(Reader reader, long round, long index) {}

  /// The clock's reading at the start of a round of heartbeats.
  record RoundStart(long round, long milliTicks) {}

  /// A transfer of the leadership to `target`.
  final class Transferring {
    final NodeId target;

    /// The request, or null if the leader itself decided it.
    final @Nullable Long ticket;

    /// Whether the target was told to campaign since the last heartbeat.
    boolean sent;

    /// Whether the target was ever told to campaign. The message may arrive late.
    boolean told;

    int ticksLeft;

    Transferring(NodeId target, @Nullable Long ticket, int ticksLeft) {
      this.target = target;
      this.ticket = ticket;
      this.ticksLeft = ticksLeft;
    }
  }

  /// A change of the voters that waits for their answers. The new voters count from the moment at
  /// which the change is in the log, so they must be reachable.
  final class Changing {
    final Configuration next;

    /// The request, or null if the leader itself decided it.
    final @Nullable Long ticket;

    /// The first round of heartbeats after the request.
    final long round;

    int ticksLeft;

    Changing(Configuration next, @Nullable Long ticket, long round, int ticksLeft) {
      this.next = next;
      this.ticket = ticket;
      this.round = round;
      this.ticksLeft = ticksLeft;
    }
  }
}
