package io.raftctl.raft;

import io.raftctl.raft.log.EntrySource;
import io.raftctl.raft.log.TermRuns;
import io.raftctl.raft.members.ClusterIdentity;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.progress.Progress;
import io.raftctl.raft.progress.QueuedBytes;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.role.NodeRole;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The consensus algorithm of one node. It takes inputs and returns effects, and uses no thread,
/// clock, socket or file.
///
/// One thread calls [#step]. It must carry out the effects of a turn, in the order of [Effects],
/// before it calls again: promises to other nodes rely on the disk. The random generator determines
/// only election timeouts and the start of some counters, so the same inputs and seed give the same
/// effects.
public final class Raft {
  private final RaftState state;
  private final Election election;
  private final Replication replication;
  private final Reads reads;
  private final SnapshotTransfer snapshots;
  private final LeadershipTransfer transfers;
  private final Repair repair;
  private final Membership membership;
  private final IdentityCheck identities;
  private HardState lastHardState;

  /// Starts a node as a follower, whether it has run before or not.
  ///
  /// @param hardState the term and vote from the disk
  /// @param source the log on the disk, all of it synced
  /// @param held the snapshots on the disk, in the order of their last entries. The log contains
  ///   the last entry of the newest one, or begins right after it, and the state machine was
  ///   restored from it. If no snapshot reaches the log, the entries before the log are lost and
  ///   the state machine is empty
  /// @param base the members by the newest snapshot; null if it names none, or if there is no
  ///   snapshot
  public Raft(
      RaftConfig config,
      HardState hardState,
      EntrySource source,
      List<Snapshot> held,
      @Nullable Configuration base,
      RandomGenerator random) {
    this(config, hardState, source, held, base, EntryId.NONE, random, Rules.ALL);
  }

  /// The same for a node that remembers a commit, or that lacks a rule in the simulator.
  ///
  /// @param committed the last [DivergenceCheck#entryToSave] on the disk, or [EntryId#NONE]
  public Raft(
      RaftConfig config,
      HardState hardState,
      EntrySource source,
      List<Snapshot> held,
      @Nullable Configuration base,
      EntryId committed,
      RandomGenerator random,
      Rules rules) {
    state = new RaftState(config, hardState, source, held, base, random, rules);
    election = new Election(state);
    snapshots = new SnapshotTransfer(state, election);
    transfers = new LeadershipTransfer(state);
    repair = new Repair(state, election, transfers, snapshots);
    replication = new Replication(state, election, snapshots, repair);
    reads = new Reads(state, election);
    membership = new Membership(state, election, reads);
    identities = new IdentityCheck(state, election, committed);
    lastHardState = hardState;
  }

  /// Handles all inputs in order. Then does the work that is done once for all of them, such as
  /// sending entries.
  public Effects step(List<Input> inputs) {
    state.turn++;
    repair.beginTurn();
    state.log.release(firstNeeded());
    for (Input input : inputs) {
      switch (input) {
        case Input.Clock clock -> state.clock = clock.milliTicks();
        case Input.RoundTrips measured -> election.learnDistances(measured.milliTicks());
        case Input.Tick _ -> tick();
        case Input.Received received -> receive(received);
        case Input.Unreachable unreachable -> election.onUnreachable(unreachable.peer());
        case Input.LocalReaders readers -> replication.onLocalReaders(readers.exist());
        case Input.Propose proposal -> replication.propose(proposal);
        case Input.Read read -> reads.request(read);
        case Input.Transfer request -> transfers.request(request);
        case Input.ChangeMembers request -> membership.request(request);
        case Input.Synced synced -> synced(synced.turn());
        case Input.Unreadable unreadable -> repair.unreadable(unreadable);
        case Input.RoomLeft left -> state.room = left.room();
        case Input.SnapshotsHeld held -> snapshots.held(held.snapshots());
        case Input.StateLost lost -> repair.stateLost(lost);
        case Input.CompactLog _ -> snapshots.compactToNewest();
        case Input.ApplierBusy applier -> state.isApplierBusy = applier.isBusy();
        case Input.FoundingBlocked blocked -> state.isFoundingBlocked = blocked.isBlocked();
        case Input.ChunkStored stored -> {
          snapshots.stored(stored);
          repair.stored(stored);
        }
        case Input.SnapshotReceived received -> snapshots.received(received);
      }
    }
    switch (state.role) {
      case Role.Leader leader -> {
        membership.proceed(leader);
        replication.replicate(leader);
        reads.startRound(leader);
        reads.sendCommitNotices(leader);
        transfers.requestCampaignIfReady(leader);
      }
      case Role.Follower follower -> {
        reads.commitReadIndex(follower);
        reads.ask(follower);
      }
      case Role.PreCandidate _, Role.Candidate _ -> {}
    }
    return endTurn();
  }

  /// The first entry that is still to be applied, or that a peer may lack.
  private long firstNeeded() {
    long done = state.handedOut;
    if (state.role instanceof Role.Leader leader) {
      for (Progress progress : leader.peers.values()) {
        done = Math.min(done, progress.matchIndex());
      }
    }
    return done + 1;
  }

  private void tick() {
    repair.tick();
    state.noVoteTicksLeft = Math.max(0, state.noVoteTicksLeft - 1);
    if (state.reportedTerms != null) {
      election.rejoin(state.reportedTerms);
    }
    state.unsyncedTicks = state.writtenTurn > state.syncedTurn ? state.unsyncedTicks + 1 : 0;
    switch (state.role) {
      case Role.Follower follower -> {
        if (--follower.ticksLeft <= 0) {
          election.timeout();
        } else {
          reads.tick(follower);
        }
      }
      case Role.PreCandidate preCandidate -> {
        if (--preCandidate.ticksLeft <= 0) {
          election.timeout();
        }
      }
      case Role.Candidate candidate -> {
        // The timeout begins once the candidate's own vote is synced, because the requests for
        // votes are sent only then.
        if (candidate.granted.contains(state.id()) && --candidate.ticksLeft <= 0) {
          election.timeout();
        }
      }
      case Role.Leader leader -> {
        leader.peers.forEach(
            (peer, progress) -> progress.tick(state.distances.to(peer), state.answerTimeout(peer)));
        if (state.config.features().checkQuorum() && !reachesQuorum(leader)) {
          election.follow(state.term, null);
          return;
        }
        transfers.tick(leader);
        membership.tick(leader);
        if (--leader.heartbeatTicksLeft <= 0) {
          reads.heartbeat(leader);
        }
      }
    }
  }

  /// Whether a majority has answered the leader within an election timeout, or within several round
  /// trips if those take longer. Otherwise the leader steps down (thesis §6.2): it can commit
  /// nothing, and clients should look for another leader.
  private boolean reachesQuorum(Role.Leader leader) {
    return state.members().hasQuorum(node -> membership.isReachable(leader, node));
  }

  /// Compares terms (§5.1), then dispatches: each handler may assume that the terms are equal. The
  /// exceptions are messages without a term, and those that are handled in any term.
  private void receive(Input.Received received) {
    Message message = received.message();
    if (!message.to().equals(state.id()) || !identities.admits(received)) {
      return;
    }
    repair.noteSender(message.from()); // Even a removed node may hold the lost entries.
    if (membership.ignores(received)) {
      return;
    }
    membership.noteSender(received);
    if (message instanceof Message.WithTerm withTerm && !settleTerm(withTerm)) {
      return;
    }
    Message trusted = membership.trusted(received);
    if (trusted != null) {
      dispatch(trusted, received);
    }
  }

  /// Enters the message's term if it is newer than this node's (§5.1).
  ///
  /// @return false if the message must not be handled: its term is over, or it is a candidate's
  ///   request that this node must ignore (thesis §4.2.3)
  private boolean settleTerm(Message.WithTerm message) {
    if (message instanceof Message.RequestVote request && election.mustIgnore(request)) {
      return false;
    }
    if (message.term() > state.term && !(message instanceof Message.RequestPreVote)) {
      election.onNewerTerm(message);
    }
    boolean stale = message.term() < state.term;
    if (stale
        && !(message instanceof Message.RequestPreVote)
        && !(message instanceof Message.PreVoteReply)
        && !(message instanceof Message.RequestTerm)
        && !(message instanceof Message.TermReply)) {
      rejectStale(message);
      return false;
    }
    return true;
  }

  /// Sends this node's term to a candidate or leader whose term is over, so that it steps down.
  /// Other stale messages are dropped.
  private void rejectStale(Message.WithTerm message) {
    if (state.role instanceof Role.Follower follower && state.rules.restartsTimeout(message)) {
      follower.ticksLeft = state.electionTicks();
    }
    NodeId from = message.from();
    if (message instanceof Message.RequestVote) {
      state.out.sendNow(new Message.VoteReply(state.id(), from, state.term, false));
    } else if (message instanceof Message.AppendEntries
        || message instanceof Message.Heartbeat
        || message instanceof Message.InstallSnapshot) {
      state.out.sendNow(state.heartbeatReply(from, 0));
    }
  }

  private void dispatch(Message message, Input.Received received) {
    switch (message) {
      case Message.RequestVote request -> election.onRequestVote(request, received.incarnation());
      case Message.VoteReply reply -> election.onVoteReply(reply);
      case Message.RequestPreVote request -> election.onRequestPreVote(request);
      case Message.PreVoteReply reply -> election.onPreVoteReply(reply);
      case Message.TimeoutNow now -> election.onTimeoutNow(now);
      case Message.AppendEntries request -> replication.onAppendEntries(request);
      case Message.AppendAccepted reply -> replication.onAppendAccepted(reply);
      case Message.AppendRejected reply -> replication.onAppendRejected(reply);
      case Message.InstallSnapshot request -> snapshots.onInstallSnapshot(request);
      case Message.SnapshotStored reply -> snapshots.onSnapshotStored(reply);
      case Message.Heartbeat heartbeat -> reads.onHeartbeat(heartbeat);
      case Message.HeartbeatReply reply -> reads.onHeartbeatReply(reply);
      case Message.RequestReadIndex request -> reads.onRequestReadIndex(request);
      case Message.ReadIndexReply reply -> reads.onReadIndexReply(reply);
      case Message.RequestEntries request -> repair.onRequestEntries(request);
      case Message.EntriesReply reply -> repair.onEntriesReply(reply);
      case Message.RequestChunk request -> snapshots.onRequestChunk(request);
      case Message.ChunkReply reply -> repair.onChunkReply(reply);
      case Message.RequestTerm request -> election.onRequestTerm(request);
      case Message.TermReply reply -> election.onTermReply(reply, received.sender());
    }
  }

  private void synced(long turn) {
    state.syncedTurn = Math.max(state.syncedTurn, turn);
    state.unsyncedTicks = 0;
    election.synced(turn);
    replication.synced(turn);
  }

  private Effects endTurn() {
    List<Entry> committed = handOut();
    repair.proceed();
    HardState hardState = new HardState(state.term, state.vote);
    // A node that has lost its term and vote writes no new ones yet: after another crash it must
    // still know that they are lost.
    boolean changed = state.remembers() && !hardState.equals(lastHardState);
    lastHardState = changed ? hardState : lastHardState;
    List<Entry> appended = state.out.appended();
    if (!appended.isEmpty()) {
      state.durable.written(state.turn, appended.getFirst().index(), appended.getLast().index());
    }
    boolean repaired = !state.out.repaired().isEmpty();
    if (changed || repaired || !appended.isEmpty()) {
      state.writtenTurn = state.turn;
    }
    boolean more = repaired || state.handedOut < handOutTo();
    return state.out.take(state.turn, changed ? hardState : null, committed, more);
  }

  /// The next committed entries to apply, at most as many as fit into one message, so that a long
  /// replay does not delay heartbeats.
  private List<Entry> handOut() {
    if (state.handedOut >= handOutTo()) {
      return List.of();
    }
    long bytesMax = state.config.limits().messageBytesMax();
    List<Entry> entries = state.log.read(state.handedOut + 1, state.commitIndex, bytesMax);
    if (entries.isEmpty()) {
      return entries; // The next entry was just found to be damaged.
    }
    state.handedOut = entries.getLast().index();
    if (state.role instanceof Role.Leader leader) {
      for (Entry entry : entries) {
        leader.uncommittedBytes -= entry.index() >= leader.firstIndex ? entry.size() : 0;
      }
    }
    return entries;
  }

  /// The last entry that may be applied: it is committed, and no entry up to it is damaged.
  private long handOutTo() {
    return state.isApplierBusy ? 0 : Math.min(state.commitIndex, state.log.intactUpTo());
  }

  /// The number of ticks, at least one, until this node has something to do if no input arrives.
  public int ticksToSpare() {
    int ticks =
        switch (state.role) {
          case Role.Follower _ when !state.remembers() -> 1;
          case Role.Follower follower ->
              follower.askedReads.isEmpty()
                  ? follower.ticksLeft
                  : Math.min(follower.ticksLeft, follower.askedTicksLeft);
          case Role.PreCandidate preCandidate -> preCandidate.ticksLeft;
          case Role.Candidate candidate -> candidate.ticksLeft;
          case Role.Leader leader ->
              leader.changing == null
                  ? leader.heartbeatTicksLeft
                  : Math.min(leader.heartbeatTicksLeft, leader.changing.ticksLeft);
        };
    return Math.max(1, Math.min(ticks, repair.ticksToSpare()));
  }

  /// The number of ticks until this node campaigns, or steps down because no majority answers, if
  /// no message arrives; 0 if it would do neither.
  public long ticksToTimeout() {
    long ticks =
        switch (state.role) {
          case Role.Follower follower -> election.mayLead() ? follower.ticksLeft : Long.MAX_VALUE;
          case Role.PreCandidate preCandidate -> preCandidate.ticksLeft;
          case Role.Candidate candidate -> candidate.ticksLeft;
          case Role.Leader leader ->
              state.config.features().checkQuorum()
                  ? membership.reachableTicks(leader)
                  : Long.MAX_VALUE;
        };
    return ticks == Long.MAX_VALUE || !state.members().votes(id()) ? 0 : ticks;
  }

  public NodeId id() {
    return state.id();
  }

  /// The identity that must accompany this node's messages from now on.
  public NodeIdentity identity() {
    return identities.own();
  }

  /// The cluster for which this node forwards and serves requests. An empty or corrupt log has no
  /// identity, so then it is that of the leader.
  public ClusterIdentity cluster() {
    return identities.cluster();
  }

  /// The check by this node's log as it is now.
  public DivergenceCheck divergence() {
    return identities.divergence();
  }

  public long term() {
    return state.term;
  }

  /// The candidate that has this node's vote in this term, or null.
  public @Nullable NodeId vote() {
    return state.vote;
  }

  /// The nodes that vote for this candidate, or that have elected this leader.
  public List<NodeId> votes() {
    return List.copyOf(state.role.votes());
  }

  /// The members whose terms this node waits for before it votes again, because its disk has lost
  /// its term and vote; null if this node knows its own term and vote.
  public @Nullable SortedSet<NodeId> awaitedTerms() {
    return state.reportedTerms == null ? null : election.awaited(state.reportedTerms);
  }

  public NodeRole role() {
    return switch (state.role) {
      case Role.Leader _ -> NodeRole.LEADER;
      case Role.Candidate _ -> NodeRole.CANDIDATE;
      case Role.PreCandidate _ -> NodeRole.PRE_CANDIDATE;
      case Role.Follower _ ->
          state.members().learners().contains(state.id()) ? NodeRole.LEARNER : NodeRole.FOLLOWER;
    };
  }

  public boolean leads() {
    return state.role instanceof Role.Leader;
  }

  /// The leader of this term as far as this node knows, or null.
  public @Nullable NodeId leader() {
    return state.leader();
  }

  /// The time of the last message from a leader, by [Input.Clock]; null if there was none since the
  /// start.
  public @Nullable Long leaderContactClock() {
    return state.leaderContactClock;
  }

  /// The members by the latest configuration in this node's log, committed or not.
  public Configuration members() {
    return state.members();
  }

  /// The members that run an older release or are down, so that the cluster cannot use the newest
  /// formats yet; empty if this node does not lead.
  public SortedSet<NodeId> membersWithOldFormats() {
    return leads() ? membership.withOldFormats() : Collections.emptySortedSet();
  }

  /// An upper limit for the data of a configuration that this node may append in the next turn, if
  /// no change is requested in that turn.
  public int configurationBytesMax() {
    return membership.nextBytesMax();
  }

  /// The members when `index` was the last entry; it must not lie before the log.
  public Configuration membersAt(long index) {
    return state.configurations.at(index);
  }

  /// The members by the latest committed configuration.
  public Configuration committedMembers() {
    return membersAt(state.commitIndex);
  }

  public long commitIndex() {
    return state.commitIndex;
  }

  /// The entries that this node's disk has lost.
  public Damage damage() {
    return repair.damage();
  }

  /// Whether the disk has lost entries and does not have them again yet, so that this node cannot
  /// lead. Cheaper than [#damage()].
  public boolean isDamaged() {
    return state.log.isDamaged();
  }

  /// The number of lost entries that were repaired since the start.
  public long repaired() {
    return repair.repaired();
  }

  /// Whether this node's disk is full, so that it takes no commands.
  public boolean isShortOfRoom() {
    return state.room.isShort();
  }

  /// Whether this node leads, and takes at most commands that free space.
  public boolean refusesForLackOfRoom() {
    return state.role instanceof Role.Leader leader && replication.fullDiskReason(leader) != null;
  }

  /// The first entry of the log. Earlier entries are in a snapshot.
  public long firstIndex() {
    return state.log.firstIndex();
  }

  /// The last entry that the newest snapshot contains; 0 if there is no snapshot.
  public long snapshotIndex() {
    return state.snapshots.isEmpty() ? 0 : state.snapshots.getLast().last().index();
  }

  /// Whether a peer that answers this leader lacks entries of the newest snapshot. Another snapshot
  /// would remove entries, or a snapshot, that this peer is about to get.
  public boolean isPeerCatchingUp() {
    return state.isPeerCatchingUp();
  }

  /// The id of the last entry of the log.
  public EntryId last() {
    return state.log.last();
  }

  /// The first entry of each of the last terms in the log, in their order.
  public List<EntryId> termStarts(int countMax) {
    return state.log.termStarts(countMax);
  }

  /// The id of the entry at `index`, which must be in the log or right before its first entry.
  public EntryId idAt(long index) {
    return state.log.idAt(index);
  }

  /// Whether the log on the disk has the same entry ids as the log of this core.
  public boolean logMatches(TermRuns disk) {
    return state.log.matches(disk);
  }

  /// The bytes that this core keeps in memory for its peers and clients.
  public QueuedBytes queues() {
    if (!(state.role instanceof Role.Leader leader)) {
      return new QueuedBytes(state.log.cacheBytes(), 0, List.of());
    }
    List<QueuedBytes.Peer> peers = new ArrayList<>(leader.peers.size());
    for (Map.Entry<NodeId, Progress> peer : leader.peers.entrySet()) {
      Progress progress = peer.getValue();
      peers.add(
          new QueuedBytes.Peer(peer.getKey(), progress.matchIndex(), progress.inflightBytes()));
    }
    return new QueuedBytes(state.log.cacheBytes(), leader.uncommittedBytes, peers);
  }

  /// The voters whose disks hold all entries up to `index`, as far as this leader knows; empty if
  /// this node does not lead.
  ///
  /// @param index at least the commit index
  public List<NodeId> holders(long index) {
    return state.role instanceof Role.Leader leader
        ? replication.holders(leader, index)
        : List.of();
  }

  /// Whether the log of a candidate with this last entry is new enough for this node's vote.
  public boolean isUpToDate(EntryId last) {
    return state.rules.isUpToDate(last, state.log.last());
  }

  /// The last entry that each peer is known to have synced; empty if this node does not lead.
  public Map<NodeId, Long> matchIndexes() {
    Map<NodeId, Long> matches = new TreeMap<>();
    if (state.role instanceof Role.Leader leader) {
      leader.peers.forEach((peer, progress) -> matches.put(peer, progress.matchIndex()));
    }
    return matches;
  }

  /// The state of each peer's replication; empty if this node does not lead.
  public Map<NodeId, Progress.Summary> replication() {
    Map<NodeId, Progress.Summary> peers = new TreeMap<>();
    if (state.role instanceof Role.Leader leader) {
      leader.peers.forEach((peer, progress) -> peers.put(peer, progress.summary(last().index())));
    }
    return peers;
  }

  /// The next entry that this leader sends to a peer of [#matchIndexes].
  public long nextIndex(NodeId peer) {
    return Objects.requireNonNull(((Role.Leader) state.role).peers.get(peer)).nextIndex();
  }

  /// Whether the next step may read entries that are not in memory, even for the usual inputs.
  public boolean mayReadLog() {
    return state.log.isDamaged() || !state.log.isCachedFrom(firstNeeded());
  }
}
