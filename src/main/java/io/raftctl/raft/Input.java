package io.raftctl.raft;

import io.raftctl.raft.log.DamagedEntry;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.members.MembershipChange;
import io.raftctl.raft.members.NodeIdentity;
import io.raftctl.raft.members.NodeIncarnation;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An event for the core. The core's state changes only when it handles inputs.
public sealed interface Input {
  /// The request of a client, whose outcome has the same ticket.
  sealed interface Request extends Input {
    long ticket();
  }

  /// One unit of the core's time has passed.
  record Tick() implements Input {}

  /// The reading of the clock at the start of a turn. Ticks may be skipped while a process stands
  /// still; the clock continues, so that a lease can rely on it. A core without a clock has no
  /// leases.
  ///
  /// @param milliTicks thousandths of a tick, monotonic, from any start
  record Clock(long milliTicks) implements Input {}

  /// The round trip time to each peer. Without it, the core assumes that all peers are near.
  ///
  /// @param milliTicks in thousandths of a tick; peers without a measurement are missing
  record RoundTrips(SortedMap<NodeId, Long> milliTicks) implements Input {}

  /// A message has arrived.
  ///
  /// @param incarnation the sender's incarnation ([NodeIncarnation])
  /// @param formats the newest version of the shared formats that the sender understands
  ///   ([io.raftctl.raft.members.FormatVersion])
  /// @param sender null if the sender has no identity, like the nodes of the paper
  record Received(Message message, long incarnation, int formats, @Nullable NodeIdentity sender)
      implements Input {}

  /// Whether a peer has data that a new cluster would lack, or is still loading its data. This node
  /// does not bootstrap a cluster meanwhile.
  record FoundingBlocked(boolean isBlocked) implements Input {}

  /// Whether clients watch this node or read its own state. They notice a late commit index.
  record LocalReaders(boolean exist) implements Input {}

  /// The connection to a peer has failed.
  record Unreachable(NodeId peer) implements Input {}

  /// A client's command for the log, if this node leads.
  ///
  /// @param ticket names the proposal in [Effects#accepted()] and [Effects#refused()]
  /// @param data the entry's data; not changed afterwards
  /// @param term the only term in which it may enter the log, or [#ANY_TERM]
  /// @param freesSpace whether it may enter the log while disks are full
  record Propose(long ticket, byte[] data, long term, boolean freesSpace) implements Request {
    public static final long ANY_TERM = 0;

    public Propose(long ticket, byte[] data) {
      this(ticket, data, ANY_TERM, false);
    }
  }

  /// How current the answer to a read must be.
  enum Consistency {
    /// The answer reflects everything that was committed when the read came in. A quorum confirms
    /// that; clocks play no part.
    LINEARIZABLE,
    /// As [#LINEARIZABLE], if the clocks of the nodes run about equally fast: a leader that a
    /// quorum has confirmed recently answers at once (thesis §6.4.1). Without a lease, the leader
    /// asks a quorum.
    LEASE,
    /// The answer may be as old as the state of the node that is asked.
    STALE
  }

  /// A client wants to read, without a write to the log (thesis §6.4).
  ///
  /// @param ticket names the read in [Effects#readable()] and [Effects#refused()]
  record Read(long ticket, Consistency consistency) implements Request {}

  /// A request to transfer the leadership (thesis §3.10).
  ///
  /// @param ticket identifies the request in [Effects#transferred()] and [Effects#refused()]
  /// @param target the new leader, or null for the most up-to-date peer
  record Transfer(long ticket, @Nullable NodeId target) implements Request {}

  /// A request to change the members (§6).
  ///
  /// @param ticket identifies the request in [Effects#accepted()] and [Effects#refused()]
  /// @param before the current members as far as the caller knows. If they differ, the request is
  ///   refused
  record ChangeMembers(long ticket, Configuration before, MembershipChange change)
      implements Request {}

  /// All writes up to and including this turn are synced.
  ///
  /// @param turn [Effects#turn()]
  record Synced(long turn) implements Input {}

  /// The space that the disk certainly has, beyond everything that was written so far. Without this
  /// input the core assumes enough space.
  record RoomLeft(DiskSpace room) implements Input {}

  /// The synced snapshots of this node have changed.
  ///
  /// @param snapshots in the order of their last entries
  record SnapshotsHeld(List<Snapshot> snapshots) implements Input {}

  /// A request to keep no entries that the newest snapshot contains, unless a peer still needs
  /// them.
  record CompactLog() implements Input {}

  /// The state machine cannot continue from the log. Its state counts as lost until a peer's
  /// snapshot replaces it.
  ///
  /// @param isRemoved whether the node removes its snapshots. Then the disk no longer needs the
  ///   entries that were handed out either
  record StateLost(boolean isRemoved) implements Input {}

  /// Whether the state machine has entries left, or waits for a snapshot. The core hands out no
  /// entries meanwhile.
  record ApplierBusy(boolean isBusy) implements Input {}

  /// An entry was read outside of the core, and its data are lost.
  ///
  /// @param toApply whether the entry was being applied. Then it and all later entries are handed
  ///   out again when it is repaired
  record Unreadable(DamagedEntry entry, boolean toApply) implements Input {}

  /// A chunk from [SnapshotWork#receive()] was stored.
  ///
  /// @param last identifies the snapshot
  /// @param position the number of stored bytes
  record ChunkStored(NodeId from, EntryId last, long position) implements Input {}

  /// A received snapshot is complete: verified, synced, and ready to be installed.
  record SnapshotReceived(NodeId leader, EntryId last, @Nullable Configuration members)
      implements Input {}
}
