/// Repair of entries that a node's disk has lost: the known facts about them, and the choice of the
/// next node to ask.
/// - [io.raftctl.raft.repair.RepairRequests]: asks one peer after another.
/// - [io.raftctl.raft.repair.SnapshotFetch]: requests a snapshot with the lost entries, part by
///   part.
/// - [io.raftctl.raft.repair.Damage]: describes the loss to the operator.
///
/// `Repair` in the package above uses these classes. The idea is that of Alagappan et al.,
/// "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018): a disk that loses an entry
/// keeps its **name** (term, index, length and checksum). So logs with lost entries can still be
/// compared, and the protocol knows how to treat a loss. In this example, `3@1` is the entry with
/// index 3 and term 1:
///
/// ```
///   disk: 1@1 2@1 ### 4@2      "3@1 is lost"
///                  |
///        RequestEntries(3@1) --> any peer, leader or not, in any term
///        EntriesReply(3@1 x) <-- a node that holds it whole
///                  |
///   disk: 1@1 2@1 3@1 4@2      exactly the bytes that were lost, or nothing
/// ```
///
/// Why this is safe:
/// 1. **An answer is the lost entry.** A term and an index name one entry permanently (Log
///    Matching, §5.3). So any node that has an entry with this name has the same entry, in every
///    role and term. Therefore requests and answers carry no terms. The stored checksum is compared
///    as well.
/// 2. **Promises are kept.** A vote compares the name of the log's last entry, whether its data are
///    lost or not (§5.4.1). So no node is elected that lacks an entry which this node once
///    accepted. The proof of Leader Completeness requires only that a voter *knows* the entry.
/// 3. **Lost entries do not count.** A follower accepts entries only up to its first lost one. A
///    leader has lost none: it steps down when it finds a loss, and a node with a loss does not
///    campaign. So every newly committed entry is whole on a majority of disks.
/// 4. **A loss ends in one of three ways.** The entry is repaired by (1). Or a leader replaces it,
///    because it was never committed (§5.3), as it would have replaced the whole entry. Or a
///    snapshot covers it. No node ever guesses that a lost entry was not committed.
/// 5. **No entry after a lost one is applied.** So a state machine gets each entry in order, or
///    waits.
///
/// Why the repair succeeds if some node has each entry whole: nodes with losses ask all others. So
/// each loss in the most up-to-date log is repaired, and its node campaigns. If every copy of a
/// possibly committed entry is lost, all nodes that know its name have lost it, and the other nodes
/// have older logs and find no majority. Then there is no leader, and requests fail instead of
/// getting a wrong answer.
///
/// An entry that only snapshots still contain is sent by the leader, as a part of its snapshot. A
/// node without a leader requests a snapshot from a node that has offered one. Otherwise the
/// cluster could stay without a leader: if a majority has lost an entry, the other nodes may have
/// it only in a snapshot, and their logs may be too old to win an election. A snapshot contains
/// only committed entries, so it may replace everything up to its last entry, whichever node sends
/// it and in whatever term.
///
/// **A snapshot can be lost too.** If no intact snapshot reaches the first entry of the log, only
/// the name of the entry before the log is left, the *base*. It counts as lost, and stands for all
/// entries up to it. The rules above apply to it, and in addition:
/// - **All entries up to the base are committed**, since a snapshot contained them. So every
///   elected leader has them, and the base is never replaced: only a snapshot that is not older
///   ends this loss. The node's requests say that the lost entry is a base. A node with this entry
///   in its log thereby learns that it is committed. If it has no new enough snapshot, it takes one
///   as soon as it has applied the base. So a node that had to return to its older snapshot can
///   help even without a leader.
/// - **The node votes by the names in its log**: its last entry, or the base if the log is empty.
///   That is at least as much as it has ever accepted.
/// - **The entries after the base are whole, so a quorum may rely on them.** Otherwise the cluster
///   could wait forever: a new snapshot may become possible only when these entries are committed.
///   So the node reports two indexes. The leader counts it for commits up to `vouchedIndex`, which
///   includes these entries. Its `matchIndex` stays before the base, so that no leader takes it for
///   intact and transfers the leadership to it.
/// - **The node applies nothing and answers no read**, not even a stale one, because it has no
///   state. It sends no snapshot, but it sends the entries that it has.
/// - **The node may not know the members**, if no later entry names them. It counts no votes, so it
///   needs the members only to ask them. It asks the members that its settings name, its leader,
///   and every node that sends it a message. Candidates, even removed ones, and learners without a
///   leader send messages. A lone voter may have no other nodes to ask. Any node that has also lost
///   its term and vote ([io.raftctl.raft.ReportedTerms]) must know all members before it votes
///   again. A peer that cannot offer a snapshot yet therefore sends the members at the base. That
///   peer's program may be unable to apply the base before a later commit, and this commit may need
///   the node's vote.
///
/// The package imports the records of the core and nothing else of the project.
///
/// ## Decisions
///
/// - **A lost entry is fetched from any node that has it (Alagappan et al., FAST 2018;
///   `raft.repair`).** A term and an index always name the same entry. Cost: if every copy is lost,
///   the cluster waits instead of guessing.
/// - **A node that has lost its term and vote takes no part in votes and commits until all other
///   members have reported their terms (`raft.ReportedTerms`).** It cannot vote twice in a term.
///   Cost: two such nodes at once need an operator.
@NullMarked
package io.raftctl.raft.repair;

import org.jspecify.annotations.NullMarked;
