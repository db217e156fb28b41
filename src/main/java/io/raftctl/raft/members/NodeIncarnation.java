package io.raftctl.raft.members;

import java.util.random.RandomGenerator;

/// The number of a node's data directory: drawn at random when the directory is made, and kept with
/// it. A node that comes back with an empty directory under its old id has another incarnation, so
/// the other nodes notice that it has lost its votes and entries.
///
/// As soon as a leader has heard from a member, it records the member's incarnation in the
/// configuration. From then on no quorum relies on a member with another incarnation, or with none
/// on record: neither its votes nor its acceptances nor its answers to heartbeats count, and nobody
/// votes for it.
///
/// The first entry of a cluster records the members that its leader has heard from, which are at
/// least those that have elected it. Any two majorities of recorded members share a directory, so
/// Raft's own rules apply (`models/identities.pml`). Snapshots contain the records. A restored or
/// recovered cluster takes none over: the first entry after the old ones has the role of the first
/// entry of a log.
///
/// **A member can rejoin** with an empty directory, if its operator allows it. One entry records
/// the new incarnation and turns the member into a joining learner ([Configuration#rejoining]).
/// That is the removal of one voter, which the others commit without it (thesis §4.1). From then
/// on, no candidate can win with a vote of the old directory. The promotion adds one voter in the
/// usual way, once that entry is committed and the node has caught up.
///
/// **A removed member can be added again**, as a learner without a record. Older configurations
/// still record its earlier directory, so they count no vote of a new one. If the earlier directory
/// returns instead, it has kept all its promises.
///
/// **An old copy** of a directory has the recorded incarnation. Its node recognizes it by a
/// heartbeat, which names a committed entry that this incarnation has accepted. No node ever loses
/// such an entry, so a late heartbeat cannot accuse an intact directory.
///
/// This protection has limits:
/// - An old copy goes unnoticed **if the leader has changed** since the node accepted the lost
///   entries. It counts as a member that is behind.
/// - A member that loses its data **before it was recorded** counts as a new one.
/// - **A node without any entry cannot tell a new cluster from an old one**, and neither can a node
///   that has only recovered entries. Let two of three nodes run without the third from the
///   beginning on, then empty one and stop the other: the empty node and the third one found
///   another cluster. It has another [ClusterIdentity], so the stopped node keeps its data.
/// - A member that no leader has heard from yet counts for nothing. For example, two of three nodes
///   begin a cluster, and one of them is lost before a leader has recorded the third node. Then the
///   third node cannot replace the lost one.
public final class NodeIncarnation {
  /// The incarnation of a node that has not sent its own.
  public static final long UNKNOWN = 0;

  private NodeIncarnation() {}

  /// Draws the incarnation of a directory that is made now.
  public static long draw(RandomGenerator random) {
    return random.nextLong(1, Long.MAX_VALUE);
  }
}
