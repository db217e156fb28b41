package io.raftctl.raft;

import io.raftctl.raft.log.CommitConflict;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.progress.Progress;
import io.raftctl.raft.progress.TransferProgress;
import java.util.List;
import java.util.OptionalLong;

/// Transfer of snapshots in place of entries that the leader no longer has (§7): the leader's side
/// and the follower's.
///
/// The core never handles the bytes of a snapshot. The leader decides which part is read and sent
/// next. The follower's core requests that each part be stored when it arrives, and gets an input
/// when the snapshot is complete. A snapshot contains only committed entries, and snapshots up to
/// the same entry are equal on all nodes. So a new leader can continue a transfer.
final class SnapshotTransfer {
  /// Small enough that messages behind a part do not wait long, and that G1 never treats it as a
  /// humongous object.
  private static final long CHUNK_BYTES_MAX = 480 << 10;

  private final RaftState state;
  private final Election election;

  /// Whether a part from a leader was passed on to be stored, and nothing was reported since. After
  /// the last part, the snapshot is loaded, which may take minutes.
  private boolean storing;

  /// The index of the last [Input.CompactLog]. The log does not wait twice for a peer with a full
  /// disk, which may never take its entries.
  private long requestedCompaction;

  SnapshotTransfer(RaftState state, Election election) {
    this.state = state;
    this.election = election;
  }

  /// Sends a peer the next parts of a snapshot, as far as its window allows. Called once a turn.
  void send(NodeId peer, Progress progress) {
    if (state.snapshots.isEmpty()
        || state.snapshots.getLast().last().index() < progress.lostIndex()) {
      return; // No intact snapshot has what the peer lacks. A new one is being taken.
    }
    Snapshot snapshot = choose(progress);
    TransferProgress transfer = progress.transferOf(snapshot);
    RaftConfig.Limits limits = state.config.limits();
    long chunkMax = Math.min(CHUNK_BYTES_MAX, limits.messageBytesMax());
    while (transfer.maySend(limits.inflightBytesMax())) {
      sendChunk(peer, snapshot, transfer, Math.min(chunkMax, snapshot.bytes() - transfer.next()));
    }
    if (transfer.mayAsk()) {
      sendChunk(peer, snapshot, transfer, 0);
    }
  }

  private void sendChunk(NodeId peer, Snapshot snapshot, TransferProgress transfer, long length) {
    state.out.sendChunk(
        new SnapshotWork.Chunk(
            peer, OptionalLong.of(state.term), snapshot, transfer.next(), (int) length));
    transfer.sent(length);
  }

  /// Sends a part that a peer without a leader requested. This node's role and term do not matter.
  void onRequestChunk(Message.RequestChunk request) {
    Snapshot snapshot = request.snapshot();
    if (state.snapshots.contains(snapshot)) {
      long chunkMax = Math.min(CHUNK_BYTES_MAX, state.config.limits().messageBytesMax());
      long length = Math.min(chunkMax, snapshot.bytes() - request.position());
      state.out.sendChunk(
          new SnapshotWork.Chunk(
              request.from(), OptionalLong.empty(), snapshot, request.position(), (int) length));
    }
  }

  /// The snapshot to send. A transfer continues with its snapshot as long as that is useful: if
  /// each newer snapshot replaced it, a slow peer would never catch up.
  private Snapshot choose(Progress progress) {
    Snapshot underWay = progress.snapshot();
    long last = Math.max(state.log.firstIndex() - 1, progress.lostIndex());
    if (underWay != null
        && underWay.isIdentified()
        && state.snapshots.contains(underWay)
        && underWay.last().index() >= last) {
      return underWay;
    }
    return state.snapshots.getLast();
  }

  void onSnapshotStored(Message.SnapshotStored reply) {
    Progress progress = state.role instanceof Role.Leader it ? it.peers.get(reply.from()) : null;
    if (progress != null) {
      progress.stored(reply.last(), reply.position());
    }
  }

  /// Stores a part of a snapshot, unless this node has all entries that the snapshot contains.
  ///
  /// A log that contains the snapshot's last entry agrees with it up to there (Log Matching), and
  /// keeps its later entries (Figure 13, rule 6). If an entry up to there is damaged, the snapshot
  /// replaces it.
  ///
  /// While this node loads a snapshot, the first part of another transfer has to wait. A new leader
  /// would remove a joining node that seems to receive no parts. So this part is answered at once.
  void onInstallSnapshot(Message.InstallSnapshot request) {
    Role.Follower follower = election.onLeaderMessage(request.from());
    EntryId last = request.chunk().snapshot().last();
    if (state.log.contains(last) && last.index() <= state.log.intactUpTo()) {
      state.commitTo(last.index());
      state.accept(follower, last.index());
    } else {
      if (storing && request.chunk().position() == 0) {
        report(request.from(), last, 0);
      }
      storing = true;
      state.out.receiveChunk(request);
    }
  }

  void stored(Input.ChunkStored stored) {
    storing = false;
    if (stored.from().equals(state.leader())) {
      report(stored.from(), stored.last(), stored.position());
    }
  }

  private void report(NodeId leader, EntryId last, long position) {
    state.out.sendNow(new Message.SnapshotStored(state.id(), leader, state.term, last, position));
  }

  /// Replaces the log with a received snapshot, unless the log contains all of it by now. The file
  /// is synced already. If the node crashed here, its next start would do the same.
  ///
  /// A snapshot that was fetched without a leader may be of a later term than this node's. The node
  /// enters that term: the leader of an earlier one may lack entries that the snapshot contains.
  void received(Input.SnapshotReceived received) {
    storing = false;
    EntryId last = received.last();
    if (last.term() > state.term) {
      election.follow(last.term(), null);
    }
    if (!state.log.contains(last)) {
      assert !(state.role instanceof Role.Leader)
          : new CommitConflict("a leader lacks the committed " + last);
      state.log.startAfter(last);
      Configuration members = received.members();
      state.configurations.restart(
          last.index(), members != null ? members : Configuration.of(state.config.voters()));
      state.durable.startAfter(last.index());
      state.handedOut = last.index();
      state.out.install(last);
    } else if (state.log.intactUpTo() < last.index()) {
      state.cover(last, received.members());
      state.handedOut = Math.max(state.handedOut, last.index());
      state.out.restore(last);
    }
    state.commitTo(last.index());
    if (state.role instanceof Role.Follower follower && received.leader().equals(follower.leader)) {
      state.accept(follower, Math.max(last.index(), follower.heldIndex));
    }
  }

  /// Takes the new list of snapshots, and shortens the log. The log keeps all entries after the
  /// second newest snapshot. So if the newest one turns out to be damaged, the one before it and
  /// the log still contain everything, and peers that are a little behind get entries. If entries
  /// before the newest snapshot are lost, the log is kept only from the newest one on.
  void held(List<Snapshot> snapshots) {
    state.snapshots = List.copyOf(snapshots);
    boolean damaged =
        !snapshots.isEmpty() && state.log.intactUpTo() < snapshots.getLast().last().index();
    int keptFrom = snapshots.size() - (damaged ? 1 : 2);
    if (keptFrom >= 0) {
      compactTo(snapshots.get(keptFrom).last().index());
    }
  }

  /// See [Input.CompactLog].
  void compactToNewest() {
    if (!state.snapshots.isEmpty()) {
      long newest = state.snapshots.getLast().last().index();
      compactTo(Math.min(newest, state.heldByAnsweringPeers(requestedCompaction)));
      requestedCompaction = newest;
    }
  }

  private void compactTo(long last) {
    long index = Math.min(last, state.handedOut);
    if (index >= state.log.firstIndex()) {
      state.log.compactTo(index);
      state.configurations.compactTo(index);
      state.out.compactTo(index);
    }
  }
}
