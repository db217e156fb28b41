/// The consensus algorithm, without threads, clocks, sockets or files. Events come in as
/// [io.raftctl.raft.Input]; [io.raftctl.raft.Effects] says what the node must do about them.
///
/// ```
///   Clock, Tick, Received, Propose, Read, Transfer, Synced
///                             |
///                             v
///   Election  <---->   Raft.step(inputs)  <---->  Replication, Reads, LeadershipTransfer
///   terms, votes,             |                   entries, commit,
///   change of roles           |                   heartbeats, read rounds
///                             v
///    sendNow | hardState, append | sendAfterSync | committed | readable ...
///            the order of the fields is the safety rule
/// ```
///
/// Read the files in this order, with the paper beside them (Ongaro and Ousterhout, "In Search of
/// an Understandable Consensus Algorithm", extended version; § is its section, "thesis §" is a
/// section of Ongaro's thesis):
/// 1. [io.raftctl.raft.Message] and [io.raftctl.raft.Entry]: what nodes send and store.
/// 2. [io.raftctl.raft.Input] and [io.raftctl.raft.Effects]: the interface of the core.
/// 3. [io.raftctl.raft.Raft]: one turn, and the rule about terms (§5.1) that precedes all others.
/// 4. [io.raftctl.raft.Rules]: the decisions on which safety rests. Their users are `Election`
///    (§5.2, §5.4.1; thesis §4.2.3, §9.6), `Replication` (§5.3, §5.4.2), `Reads` (§8, thesis §6.4),
///    and `Membership` (§6; thesis §4) with the package `members`. Then `SnapshotTransfer` (§7) and
///    `LeadershipTransfer` (thesis §3.10).
/// 5. Failures of disks: `Repair` with the package `repair` (FAST'18) for lost entries,
///    `ReportedTerms` for a lost term and vote, [io.raftctl.raft.DiskSpace] for a full disk,
///    `IdentityCheck` for a lost, old or foreign data directory, and `DivergenceCheck` for a
///    majority of old ones.
/// 6. `Role` and the packages `log` and `progress`: the state behind all of these.
///
/// The test `RaftPaperTest` states the rules of the paper as examples.
///
/// The hard cases are in these places:
/// - stale terms: `Raft.settleTerm`
/// - a candidate that steps down, and keeps its vote: `Election.follow`
/// - a candidate's own vote, which counts only after a sync: `Election.synced`
/// - entries after the last one that a message confirms: `Replication.onAppendEntries`
/// - entries of earlier terms (Figure 8): `Replication.advanceCommit`
/// - an entry that is written, replaced and written again: `DurableIndex`
/// - late answers to old heartbeats: `Reads`
///
/// The package imports nothing of the project outside of `raft`. It never reads a clock, starts a
/// thread, uses a file or socket, or iterates in hash order.
///
/// ## Decisions
///
/// - **A node asks whether it could win before it begins a term (PreVote, thesis §9.6).** An
///   isolated node deposes no leader when it returns. Cost: a round trip for each election.
/// - **A leader without answers from a majority for an election timeout steps down (thesis §6.2).**
///   Its clients look for the new leader.
/// - **Timeouts grow with the measured round trips, and never shrink below the configured time.**
///   Distant nodes keep their leader with the default settings. Leases use the configured time
///   only.
/// - **An idle leader sends its commit index at once, but only to followers with watches or stale
///   reads.** Their clients see a write one trip after its commit. Cost: a message for each single
///   write. Other followers learn the index from the next entries or heartbeat.
/// - **Time is counted in ticks, and ticks that a process missed are dropped.** A node does not
///   campaign only because its own process was paused.
/// - **A leader transfers the leadership when it stops, when its disk hangs, and when its disk is
///   full (thesis §3.10).** Clients notice a short delay only.
@NullMarked
package io.raftctl.raft;

import org.jspecify.annotations.NullMarked;
