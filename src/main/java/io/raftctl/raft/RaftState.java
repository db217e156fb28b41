package io.raftctl.raft;

import io.raftctl.raft.log.EntrySource;
import io.raftctl.raft.log.RaftLog;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.ConfigurationFormat;
import io.raftctl.raft.members.Configurations;
import io.raftctl.raft.members.FormatVersion;
import io.raftctl.raft.members.NodeIncarnation;
import io.raftctl.raft.members.TermOpenings.Opening;
import io.raftctl.raft.progress.DurableIndex;
import io.raftctl.raft.progress.Progress;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The state of one node. The handlers of the core share it, and change it only within a turn.
final class RaftState {
  /// The number of ticks by which two followers' counts since the same message may differ.
  private static final int TICK_SKEW_MAX = 2;

  final RaftConfig config;
  final Rules rules;
  final RandomGenerator random;
  final RaftLog log;
  final DurableIndex durable;

  /// The members at each place of the log. Changes together with the log.
  final Configurations configurations;

  final Outbox out = new Outbox();

  /// The snapshots on this node's disk, in the order of their last entries.
  List<Snapshot> snapshots;

  /// The space that is left on the disk after all writes so far, those of this turn included.
  DiskSpace room = DiskSpace.AMPLE;

  /// The number of the turn under way.
  long turn;

  /// The latest term seen; never falls.
  long term;

  /// The candidate that has this node's vote in `term`. Within a term it changes at most once, from
  /// null.
  @Nullable NodeId vote;

  /// The terms that the other members have reported, if this node has lost its own; otherwise null.
  @Nullable ReportedTerms reportedTerms;

  Role role;

  /// The requested transfer with which this node stopped leading, as it is reported if the target
  /// wins; null if there is none, or if the next leader is known.
  Effects.@Nullable Transferred openTransfer;

  /// The latest incarnation that each member has sent, this node included. A leader records the
  /// ones that are not in the configuration yet.
  final TreeMap<NodeId, Long> seenIncarnations = new TreeMap<>();

  /// The newest version of the shared formats that each member understands, this node included.
  /// Members that have not sent their version are missing.
  final TreeMap<NodeId, Integer> seenFormats = new TreeMap<>();

  /// The last reading of the clock, in thousandths of a tick; null if the node has no clock.
  @Nullable Long clock;

  final Distances distances;

  /// The number of ticks for which this node supports no candidate, because it has had a message
  /// from a leader. It survives changes of role and term, since the leader's lease may rely on it.
  int noVoteTicksLeft;

  /// The time of the last message from a leader, by [#clock]; null if there was none.
  @Nullable Long leaderContactClock;

  /// The number of the last question for a read index. It begins at random, so that an answer to a
  /// question from before a restart is not mistaken for a new one.
  long readNumber;

  /// A positive random number that identifies this run of the process.
  final long run;

  /// The last turn that wrote anything. The next field is the last turn whose writes are synced.
  long writtenTurn;

  long syncedTurn;

  /// The number of ticks since the last sync ended, while writes wait for one.
  int unsyncedTicks;

  /// The last entry known to be committed. It never falls, and never exceeds the log.
  long commitIndex;

  /// The last entry that was handed out to be applied.
  long handedOut;

  /// See [Input.ApplierBusy].
  boolean isApplierBusy;

  /// Whether this node asks its leader for commit notices.
  boolean wantsCommits;

  /// Whether the snapshot was lost before the start, and no peer has sent its members since.
  boolean hasLostMembers;

  /// See [Input.FoundingBlocked].
  boolean isFoundingBlocked;

  /// Whether the data directory has turned out to be an old copy. The node then takes part in
  /// nothing.
  boolean isRolledBack;

  RaftState(
      RaftConfig config,
      HardState hardState,
      EntrySource source,
      List<Snapshot> snapshots,
      @Nullable Configuration base,
      RandomGenerator random,
      Rules rules) {
    this.config = config;
    this.rules = rules;
    this.random = random;
    this.distances = new Distances(config.electionTicksMin());
    this.log = new RaftLog(source, config.limits().cacheBytesMax());
    this.configurations =
        new Configurations(base != null ? base : Configuration.of(config.voters()));
    source.configurations().forEach(this::learn);
    this.durable = new DurableIndex(log.lastIndex());
    this.term = hardState.lost() ? log.last().term() : hardState.term();
    this.vote = hardState.vote();
    this.readNumber = random.nextLong(1L << 52);
    this.run = readNumber + 1;
    // Before its restart, this node may have just had a message from a leader.
    this.noVoteTicksLeft = hardState.equals(HardState.INITIAL) ? 0 : config.electionTicksMin();
    int timeout = electionTicks();
    boolean leadsAtOnce = term > 0 && !hardState.lost() && isOnlyVoter();
    this.role = new Role.Follower(null, leadsAtOnce ? 1 : timeout);
    this.reportedTerms =
        hardState.lost() ? new ReportedTerms(config.id(), random.nextLong(1L << 52), term) : null;
    this.snapshots = List.copyOf(snapshots);
    if (config.incarnation() != NodeIncarnation.UNKNOWN) {
      seenIncarnations.put(config.id(), config.incarnation());
    }
    seenFormats.put(config.id(), config.formats());
    long held = snapshots.isEmpty() ? 0 : snapshots.getLast().last().index();
    this.commitIndex = Math.max(held, log.firstIndex() - 1);
    this.handedOut = commitIndex;
    if (held < log.firstIndex() - 1) {
      log.markSnapshotLost();
      hasLostMembers = true;
    } else if (log.intactUpTo() < held) {
      cover(snapshots.getLast().last(), base);
    }
  }

  /// Whether no configuration that this node knows has another voter. Then no other node can lead,
  /// and a restart need not wait for one.
  private boolean isOnlyVoter() {
    return configurations.since(0).stream()
        .allMatch(it -> List.copyOf(it.allVoters()).equals(List.of(id())));
  }

  NodeId id() {
    return config.id();
  }

  /// Whether the log records this node's incarnation. Also true if the log records no incarnations
  /// yet, or if this node is no voter.
  boolean trustsItself() {
    return !members().votes(id()) || members().trusts(id(), config.incarnation());
  }

  /// The members by the latest configuration in the log, committed or not (§6).
  Configuration members() {
    return configurations.latest();
  }

  /// False if [#members] may be outdated, because the later members were in a lost snapshot.
  boolean knowsMembers() {
    return !(hasLostMembers && log.lacksSnapshot());
  }

  /// The configuration with the newest formats that all members understand, and with an identity if
  /// these formats have one.
  Configuration withCommonFormats(Configuration now) {
    Configuration next = now.withFormats(commonFormats(now));
    if (next.formats() < FormatVersion.RELEASE_0_6
        || next.identity().isFounded()
        || next.incarnations().isEmpty()) {
      return next;
    }
    return next.withIdentity(
        members().incarnations().isEmpty()
            ? ClusterIdentity.founded(config.origin(), next.voters(), next.incarnations())
            : new ClusterIdentity(ClusterIdentity.Kind.UPGRADED, 0, next.incarnations()));
  }

  /// The configuration with the opening of this term, if the formats allow one.
  ///
  /// @param firstIndex the first entry of this term
  Configuration withOpening(Configuration now, long firstIndex) {
    if (now.formats() < FormatVersion.RELEASE_0_8 || now.openings().lastTerm() == term) {
      return now;
    }
    Opening opening = new Opening(new EntryId(term, firstIndex), run);
    return now.withOpenings(now.openings().followedBy(opening));
  }

  /// Never less than the recorded version.
  private int commonFormats(Configuration now) {
    int common = config.formats();
    for (NodeId member : now.members()) {
      common = Math.min(common, formatsOf(member, now));
    }
    return Math.max(common, now.formats());
  }

  /// The newest formats that a member is known to understand. A silent member can return only with
  /// those of the floor or newer ones. A member that has never run holds nothing back.
  int formatsOf(NodeId member, Configuration now) {
    int assumed = now.hasTrustedIncarnation(member) ? FormatVersion.FLOOR : config.formats();
    return seenFormats.getOrDefault(member, assumed);
  }

  /// The nodes whose removal is committed, and that no later entry adds again.
  SortedSet<NodeId> removedForCertain() {
    Configuration committed = configurations.at(commitIndex);
    TreeSet<NodeId> removed = new TreeSet<>(committed.removed());
    removed.removeIf(node -> !committed.staysRemovedUntil(members(), node));
    return removed;
  }

  /// All other members, learners included, in the order of their ids.
  List<NodeId> others() {
    return members().members().stream().filter(node -> !node.equals(id())).toList();
  }

  /// All other voters.
  List<NodeId> otherVoters() {
    return members().allVoters().stream().filter(node -> !node.equals(id())).toList();
  }

  /// Whether this node remembers its promises, so that a quorum may rely on it.
  boolean remembers() {
    return reportedTerms == null;
  }

  /// Appends an entry to the log, in memory and on the disk.
  void append(Entry entry) {
    log.append(entry);
    out.append(entry);
    added(entry);
  }

  private void added(Entry entry) {
    assert room.takes(entry) : "no room for " + entry;
    room = room.without(entry);
    learn(entry);
  }

  /// The first of `entries`, as many as fit on the disk.
  List<Entry> fitting(List<Entry> entries) {
    DiskSpace left = room;
    int count = 0;
    while (count < entries.size() && left.takes(entries.get(count))) {
      left = left.without(entries.get(count));
      count++;
    }
    return entries.subList(0, count);
  }

  /// Creates the next entry of a leader's log.
  Entry next(Entry.Kind kind, byte[] data) {
    return new Entry(new EntryId(term, log.lastIndex() + 1), kind, data);
  }

  /// Appends the next entry to the leader's log.
  EntryId append(Role.Leader leader, Entry entry) {
    leader.uncommittedBytes += entry.size();
    append(entry);
    return entry.id();
  }

  /// Replaces the log from `first` on with `entries`.
  void replaceFrom(long first, List<Entry> entries) {
    log.replaceFrom(first, entries);
    out.replaceFrom(first, entries);
    configurations.truncateFrom(first);
    entries.forEach(this::added);
  }

  private void learn(Entry entry) {
    if (entry.kind() == Entry.Kind.CONFIGURATION) {
      Configuration configuration = ConfigurationFormat.decode(entry.data());
      configurations.append(entry.index(), configuration);
      // A removed node may return with another directory.
      seenIncarnations
          .keySet()
          .removeIf(it -> !it.equals(id()) && configuration.removed().contains(it));
    }
  }

  /// Repairs the lost entries that are among `entries`. The disk has them again after this turn.
  ///
  /// @return the number of repaired entries
  int repairEntries(List<Entry> entries) {
    List<Entry> fitting = log.repairEntries(entries);
    if (!fitting.isEmpty()) {
      out.repair(fitting);
      durable.written(turn, fitting.getFirst().index(), log.lastIndex());
      for (Entry entry : fitting) {
        if (entry.kind() == Entry.Kind.CONFIGURATION) {
          configurations.repaired(entry.index(), ConfigurationFormat.decode(entry.data()));
        }
      }
    }
    return fitting.size();
  }

  /// Replaces the log up to `last` with a snapshot, because entries there are damaged. The log
  /// contains `last`.
  ///
  /// @param members the members by the snapshot; null if it names none
  void cover(EntryId last, @Nullable Configuration members) {
    configurations.rebase(
        last.index(), members != null ? members : Configuration.of(config.voters()));
    log.compactTo(last.index());
    out.compactTo(last.index());
  }

  /// Accepts the leader's log up to `index`, where both logs agree. The acceptance covers only
  /// whole entries, and leaves once they are synced.
  void accept(Role.Follower follower, long index) {
    follower.heldIndex = Math.max(follower.heldIndex, index);
    NodeId leader = Objects.requireNonNull(follower.leader, "nobody to vouch to");
    long whole = Math.min(index, log.intactUpTo());
    long vouched = Math.min(index, log.intactEntriesTo());
    out.sendAfterSync(
        new Message.AppendAccepted(
            id(), leader, term, whole, vouched, index, remembers(), wantsCommits));
  }

  /// The answer to a leader's heartbeat of `round`.
  Message.HeartbeatReply heartbeatReply(NodeId leader, long round) {
    return new Message.HeartbeatReply(
        id(), leader, term, round, room.isShort(), room.takesDeletions());
  }

  /// The leader of this term as far as this node knows, or null.
  @Nullable NodeId leader() {
    return switch (role) {
      case Role.Leader _ -> id();
      case Role.PreCandidate _, Role.Candidate _ -> null;
      case Role.Follower follower -> follower.leader;
    };
  }

  /// A new random election timeout (§5.2). A node without room on its disk waits longer, so that
  /// the others campaign first.
  int electionTicks() {
    int timeout = electionTimeout();
    int yielding = room.isShort() ? 2 * timeout : 0;
    return yielding + timeout + random.nextInt(timeout);
  }

  /// A new random timeout for votes. It allows for the farthest member, because nearer ones may be
  /// down or vote for another candidate.
  int candidateTicks() {
    return answerTimeout() + random.nextInt(electionTimeout());
  }

  /// A new random timeout after a vote that may be split. It is spread as widely as an election
  /// timeout, because both candidates try again.
  int contestedTicks() {
    return distances.toMajority(members())
        + config.heartbeatTicks()
        + random.nextInt(electionTimeout());
  }

  /// The time that this node waits beyond [RaftConfig#electionTicksMin()] if its leader cannot be
  /// reached. The other voters campaign one after another, so that the vote is not split. Their
  /// order changes with each term.
  int staggerTicks(NodeId leader) {
    List<NodeId> voters = members().allVoters().stream().filter(it -> !it.equals(leader)).toList();
    int place = Math.floorMod(voters.indexOf(id()) + term, Math.max(1, voters.size()));
    int electionLength = config.heartbeatTicks() + 2 * distances.toMajority(members());
    int extension = electionTimeout() - config.electionTicksMin();
    return extension + Math.min(TICK_SKEW_MAX + place * electionLength, electionTimeout());
  }

  /// The shortest election timeout: [RaftConfig#electionTicksMin()], or longer if a majority is far
  /// away.
  int electionTimeout() {
    return distances.timeout(distances.toMajority(members()));
  }

  /// The shortest timeout for answers of all other members.
  int answerTimeout() {
    return distances.timeout(distances.toAll(others()));
  }

  /// The shortest timeout for an answer of this peer.
  int answerTimeout(NodeId peer) {
    return distances.timeout(distances.to(peer));
  }

  /// Marks entries up to `index` as committed.
  void commitTo(long index) {
    assert index <= log.lastIndex() : "commit " + index + " past the last entry " + log.last();
    commitIndex = Math.max(commitIndex, index);
  }

  /// The last entry that all peers hold that answer this leader; unlimited on other nodes.
  ///
  /// @param fullFrom a peer with a full disk counts only if it holds this entry
  long heldByAnsweringPeers(long fullFrom) {
    return role instanceof Role.Leader leader
        ? leader.peers.values().stream()
            .filter(progress -> !progress.silent())
            .filter(progress -> !progress.shortOfRoom() || progress.matchIndex() >= fullFrom)
            .mapToLong(Progress::matchIndex)
            .min()
            .orElse(Long.MAX_VALUE)
        : Long.MAX_VALUE;
  }

  /// See [Raft#isPeerCatchingUp].
  boolean isPeerCatchingUp() {
    return !snapshots.isEmpty() && heldByAnsweringPeers(0) < snapshots.getLast().last().index();
  }
}
