package io.raftctl.raft;

import io.raftctl.raft.members.RestoreEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of one node's core. Times are in ticks.
///
/// @param id this node
/// @param incarnation the incarnation of the data directory
/// @param voters the voters, this node included, until the log or a snapshot names others; empty
///   for a node that waits to be added to a cluster
/// @param electionTicksMin the shortest time without a leader after which a follower campaigns.
///   Each timeout is random, between this and twice this (§5.2), or longer if a majority is far
///   away or the disk is full
/// @param heartbeatTicks the time between heartbeats, well below `electionTicksMin`
/// @param features extensions of the paper
/// @param limits limits on entries in progress
/// @param formats the newest version of the shared formats that this node records as a leader
///   ([io.raftctl.raft.members.FormatVersion])
/// @param restored null unless the data directory was made from the data of another cluster
/// @param mayRejoin whether this directory may replace one that the member has lost
public record RaftConfig(
    NodeId id,
    long incarnation,
    List<NodeId> voters,
    int electionTicksMin,
    int heartbeatTicks,
    Features features,
    Limits limits,
    int formats,
    @Nullable Restored restored,
    boolean mayRejoin) {
  /// The beginning of a cluster that continues with the data of another one.
  ///
  /// @param lastIndex the last entry of the other cluster
  /// @param origin the fingerprint of its data; never 0
  /// @param entry the entry that this node writes if it leads before its log has one
  public record Restored(long lastIndex, long origin, RestoreEntry entry) {
    /// The index of that entry. The entry before it opens the first term, and records the members.
    long entryIndex() {
      return lastIndex + 2;
    }
  }

  /// Extensions of elections. All nodes of a cluster should use the same ones.
  ///
  /// @param preVote whether a node asks if it could win an election before it begins a term. So a
  ///   node that was cut off disturbs no leader when it returns (thesis §9.6)
  /// @param checkQuorum whether a leader without answers from a majority steps down (thesis §6.2),
  ///   and whether nodes ignore candidates for a while after a leader's message (thesis §4.2.3).
  ///   Leases need this option
  public record Features(boolean preVote, boolean checkQuorum) {
    public static final Features DEFAULT = new Features(true, true);

    /// Elections exactly as in Figure 2.
    public static final Features PAPER = new Features(false, false);

    /// Whether commits and reads take fewer or earlier messages than in the paper. Only clusters
    /// with all extensions do that, so that the lessons show the messages of the paper.
    boolean hasShortcuts() {
      return preVote && checkQuorum;
    }
  }

  /// @param messageBytesMax the size of the entries in one AppendEntries, and of those handed out
  ///   in one turn. A larger entry travels alone
  /// @param inflightBytesMax the size of the entries sent to one peer without an answer
  /// @param uncommittedBytesMax the size of a leader's uncommitted entries. Beyond it, proposals
  ///   are refused as busy
  /// @param cacheBytesMax the size of the newest entries that are kept in memory. Older ones are
  ///   read from the disk
  public record Limits(
      long messageBytesMax, long inflightBytesMax, long uncommittedBytesMax, long cacheBytesMax) {
    public static final Limits DEFAULT = new Limits(1 << 20, 8 << 20, 64 << 20, 16 << 20);
  }

  /// @throws IllegalArgumentException if the settings contradict each other
  public RaftConfig {
    voters = voters.stream().sorted().distinct().toList();
    if (!voters.isEmpty() && !voters.contains(id)) {
      throw new IllegalArgumentException("node " + id + " is not among the voters " + voters);
    }
    if (heartbeatTicks < 1 || electionTicksMin <= heartbeatTicks) {
      throw new IllegalArgumentException(
          "the election timeout must be longer than the heartbeat interval");
    }
  }

  /// See [io.raftctl.raft.members.ClusterIdentity#origin].
  long origin() {
    return restored == null ? 0 : restored.origin;
  }
}
