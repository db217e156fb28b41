package io.raftctl.raft;

import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.SnapshotMembers;
import io.raftctl.raft.progress.Progress;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.repair.RepairRequests;
import io.raftctl.raft.repair.SnapshotFetch;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Fetches the entries that this node's disk has lost. Any node that holds them may send them
/// (FAST'18). The package `repair` explains why that is safe.
///
/// A node with a lost entry neither leads nor campaigns, and accepts nothing from that entry on. It
/// still votes, by the id of its last entry.
final class Repair {
  /// The largest number of entries in one request. The next request follows as soon as a peer has
  /// sent any of them.
  private static final int WANTED_MAX = 64;

  private final RaftState state;
  private final Election election;
  private final LeadershipTransfer transfers;
  private final SnapshotTransfer snapshots;
  private final RepairRequests requests;

  /// The nodes that have sent messages since this node lost a snapshot or an entry that names
  /// members.
  private final NavigableSet<NodeId> senders = new TreeSet<>();

  /// The snapshot that is being fetched, or null.
  private @Nullable SnapshotFetch fetch;

  private long repaired;
  private @Nullable NodeId repairedFrom;

  Repair(
      RaftState state,
      Election election,
      LeadershipTransfer transfers,
      SnapshotTransfer snapshots) {
    this.state = state;
    this.election = election;
    this.transfers = transfers;
    this.snapshots = snapshots;
    this.requests = new RepairRequests(state.config.heartbeatTicks());
  }

  /// Called at the beginning of a turn, when the disk has been given all repaired entries of the
  /// previous turn. Then the leader learns that this node accepts more.
  void beginTurn() {
    boolean whole = state.log.beginTurn();
    if (whole && state.role instanceof Role.Follower follower && follower.heldIndex > 0) {
      state.accept(follower, follower.heldIndex);
    }
  }

  void tick() {
    requests.tick();
    if (fetch != null) {
      fetch.tick();
    }
  }

  /// The number of ticks until the next request.
  int ticksToSpare() {
    if (!state.log.isDamaged()) {
      return Integer.MAX_VALUE;
    }
    return fetch == null ? requests.ticksLeft() : Math.min(requests.ticksLeft(), fetch.ticksLeft());
  }

  /// Handles an entry that could not be read. It may still be in memory.
  void unreadable(Input.Unreadable unreadable) {
    Entry cached = state.log.lost(unreadable.entry());
    if (cached != null) {
      repairEntries(List.of(cached), state.id());
    }
    if (unreadable.toApply()) {
      // Entries before the log are in a snapshot, which is applied instead.
      long before = Math.max(unreadable.entry().index(), state.log.firstIndex()) - 1;
      state.handedOut = Math.min(state.handedOut, before);
    }
  }

  /// Only a snapshot with all entries that were handed out can replace the state.
  void stateLost(Input.StateLost lost) {
    if (state.handedOut >= state.log.firstIndex()) {
      state.log.compactTo(state.handedOut);
      state.configurations.compactTo(state.handedOut);
    }
    if (lost.isRemoved()) {
      state.out.compactTo(state.log.firstIndex() - 1);
    }
    state.log.markSnapshotLost();
  }

  /// Ends the leadership of a node with lost entries, and requests them. Called at the end of each
  /// turn.
  void proceed() {
    if (state.log.isDamaged()) {
      snapshots.held(state.snapshots); // The log may no longer need the lost entries.
    }
    continueFetch();
    if (!state.log.isDamaged()) {
      senders.clear();
      return;
    }
    switch (state.role) {
      case Role.Leader leader -> {
        transfers
            .successor(leader)
            .ifPresent(successor ->
                state.out.sendNow(new Message.TimeoutNow(state.id(), successor, state.term)));
        election.follow(state.term, null);
      }
      case Role.PreCandidate _, Role.Candidate _ -> election.follow(state.term, null);
      case Role.Follower _ -> {}
    }
    List<EntryId> wanted = state.log.wanted(WANTED_MAX);
    NavigableSet<NodeId> peers = peers();
    if (!wanted.isEmpty() && !peers.isEmpty() && requests.ticksLeft() == 0) {
      requests.forgetBefore(wanted.getFirst().index());
      state.out.sendNow(
          new Message.RequestEntries(
              state.id(),
              requests.ask(peers, state.distances.toAll(peers)),
              wanted,
              state.log.lacksSnapshot()));
    }
  }

  /// Requests the next part of a snapshot. Stops when the snapshot is not needed any more, when its
  /// sender does not answer, or when a leader is known: a leader sends its snapshot without a
  /// request.
  private void continueFetch() {
    if (fetch == null) {
      return;
    }
    if (!mustFetch(fetch.snapshot()) || fetch.isGivenUp()) {
      fetch = null;
    } else if (fetch.ticksLeft() == 0) {
      state.out.sendNow(
          new Message.RequestChunk(state.id(), fetch.peer(), fetch.snapshot(), fetch.ask()));
    }
  }

  private boolean mustFetch(Snapshot snapshot) {
    return state.log.isDamaged()
        && state.log.intactUpTo() < snapshot.last().index()
        && state.leader() == null;
  }

  void onChunkReply(Message.ChunkReply reply) {
    if (fetch != null
        && fetch.peer().equals(reply.from())
        && fetch.snapshot().equals(reply.chunk().snapshot())) {
      state.out.receiveChunk(reply);
    }
  }

  /// A chunk was stored.
  void stored(Input.ChunkStored stored) {
    if (fetch != null
        && fetch.peer().equals(stored.from())
        && fetch.snapshot().last().equals(stored.last())) {
      fetch.stored(stored.position());
    }
  }

  /// Remembers the sender of a message, if it may be a member that this node has forgotten.
  void noteSender(NodeId node) {
    if (state.log.lacksSnapshot()
        || (state.log.isDamaged()
            && !state.members().contains(node)
            && state.log.hasLostConfiguration())) {
      senders.add(node);
    }
  }

  /// The nodes to ask: the other members by this node's log, and its leader, whose membership may
  /// be in a lost entry. A node whose removal is not known to be committed may have the only copy.
  /// If a snapshot or an entry with members is lost, every sender may be a member.
  private NavigableSet<NodeId> peers() {
    NavigableSet<NodeId> peers = new TreeSet<>(state.others());
    peers.addAll(state.configurations.at(state.commitIndex).members());
    peers.remove(state.id());
    peers.addAll(senders);
    if (state.role instanceof Role.Follower follower && follower.leader != null) {
      peers.add(follower.leader);
    }
    return peers;
  }

  /// Sends the requested entries that this node holds whole. It does so in every role and term,
  /// even if it has lost entries itself.
  void onRequestEntries(Message.RequestEntries request) {
    List<Entry> entries = new ArrayList<>();
    List<EntryId> lacking = new ArrayList<>();
    long bytes = 0;
    Snapshot instead = null;
    SnapshotMembers lostMembers = null;
    for (EntryId id : request.wanted()) {
      boolean front = request.lostFront() && id.equals(request.wanted().getFirst());
      if (front || id.index() < state.log.firstIndex()) {
        if (stateContains(id)) {
          instead = offerSnapshot(request.from(), id.index());
          if (front && instead == null) {
            lostMembers = membersAt(id.index());
          }
        } else {
          lacking.add(id);
        }
        continue;
      }
      Entry entry = state.log.whole(id);
      if (entry == null) {
        lacking.add(id);
        continue;
      }
      bytes += entry.size();
      if (bytes > state.config.limits().messageBytesMax() && !entries.isEmpty()) {
        break;
      }
      entries.add(entry);
    }
    long firstIndex = state.log.lacksSnapshot() ? 1 : state.log.firstIndex();
    state.out.sendNow(
        new Message.EntriesReply(
            state.id(), request.from(), entries, lacking, firstIndex, instead, lostMembers));
  }

  /// Null if this node does not know the members at this index. A node that has joined knows none
  /// before the first configuration entry.
  private @Nullable SnapshotMembers membersAt(long index) {
    if (index < state.log.firstIndex() - 1 || state.log.intactUpTo() < index) {
      return null;
    }
    Configuration members = state.configurations.at(index);
    return members.voters().isEmpty() ? null : new SnapshotMembers(index, members);
  }

  /// Whether this node's state contains the entry, or will contain it once the entry is applied.
  /// Then a snapshot of that state can replace the entry at the peer.
  private boolean stateContains(EntryId id) {
    return !state.log.lacksSnapshot() && state.log.contains(id);
  }

  /// Offers a snapshot to a peer that has lost an entry which is in a snapshot. A leader sends the
  /// snapshot by itself; other nodes are asked for it.
  ///
  /// The entry is committed, since it was in a snapshot here or at the peer, and this log agrees up
  /// to it. If no snapshot here is new enough, the next one will be, as soon as the entry is
  /// applied.
  ///
  /// @return the snapshot to request, or null if there is none yet
  private @Nullable Snapshot offerSnapshot(NodeId peer, long index) {
    state.commitTo(index);
    Progress progress = state.role instanceof Role.Leader it ? it.peers.get(peer) : null;
    if (progress != null) {
      progress.lost(index);
    }
    Snapshot newest = state.snapshots.isEmpty() ? null : state.snapshots.getLast();
    if (newest == null || newest.last().index() < index) {
      state.out.takeSnapshot();
    } else if (newest.isIdentified()) {
      return newest;
    } else {
      state.out.sendChunk(new SnapshotWork.Chunk(peer, OptionalLong.empty(), newest, 0, 0));
    }
    return null;
  }

  void onEntriesReply(Message.EntriesReply reply) {
    repairEntries(reply.entries(), reply.from());
    if (reply.lostMembers() instanceof SnapshotMembers(long index, Configuration members)
        && !state.knowsMembers()
        && index == state.log.firstIndex() - 1) {
      state.configurations.rebase(index, members);
      state.hasLostMembers = false;
    }
    Snapshot offered = reply.snapshot();
    long covered = offered == null ? 0 : offered.last().index() + 1;
    requests.answered(reply.from(), reply.lacking(), Math.max(reply.firstIndex(), covered));
    if (fetch == null && offered != null && mustFetch(offered)) {
      fetch = new SnapshotFetch(reply.from(), offered, state.answerTimeout(reply.from()));
    }
  }

  /// Repairs lost entries with those that `from` holds: a peer, or this node in its memory.
  void repairEntries(List<Entry> entries, NodeId from) {
    int count = state.repairEntries(entries);
    if (count > 0) {
      repaired += count;
      repairedFrom = from;
      requests.helped(from);
    }
  }

  /// The number of repaired entries.
  long repaired() {
    return repaired;
  }

  /// A description for the operator.
  Damage damage() {
    if (repaired == 0 && !state.log.isDamaged()) {
      return Damage.NONE;
    }
    EntryId first = state.log.wantedCount() == 0 ? null : state.log.wanted(1).getFirst();
    NavigableSet<NodeId> peers = peers();
    // A node that has joined a cluster and lost its snapshot may know no member.
    boolean known = !peers.isEmpty() || state.members().votes(state.id());
    Damage.Prospect prospect =
        first != null && known ? requests.prospect(first.index(), peers) : Damage.Prospect.ASKING;
    return new Damage(
        state.log.wantedCount(),
        first,
        state.log.firstLostCommand(),
        state.log.lacksSnapshot(),
        prospect,
        List.copyOf(peers),
        repaired,
        repairedFrom);
  }
}
