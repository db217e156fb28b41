package io.raftctl.node;

import io.raftctl.api.status.NodeReport;
import io.raftctl.raft.DivergenceCheck;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.Raft;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.repair.Damage;
import io.raftctl.raft.role.NodeRole;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The state of one node between two turns.
///
/// @param leader the leader of `term` as far as this node knows, or null
/// @param leaderContactNanos the time of the last message from a leader, by `System.nanoTime`; null
///   if there was none, and for a leader
/// @param members the members by the last configuration in the log
/// @param committedMembers the members by the last committed configuration
/// @param membersWithOldFormats see [Raft#membersWithOldFormats]
public record NodeStatus(
    NodeId id,
    NodeRole role,
    long term,
    @Nullable NodeId leader,
    @Nullable Long leaderContactNanos,
    Log log,
    Obstacles obstacles,
    Configuration members,
    Configuration committedMembers,
    SortedSet<NodeId> membersWithOldFormats,
    DivergenceCheck divergence) {
  /// @param firstIndex the first entry of the log; earlier ones are in a snapshot
  /// @param lastTerm the term of the last entry; 0 for an empty log
  /// @param snapshotIndex the last entry in the newest snapshot, or 0
  public record Log(
      long firstIndex,
      long lastIndex,
      long lastTerm,
      long snapshotIndex,
      long commitIndex,
      long appliedIndex) {}

  /// The conditions that keep a node from taking its full part.
  ///
  /// @param damage the entries that its disk has lost
  /// @param diskFull whether its disk is full, so that it takes no commands
  /// @param memoryFull whether its memory is short or its quota is used, so that it accepts at most
  ///   commands that free memory
  /// @param awaitedTerms the nodes that must report their terms before this node takes part in
  ///   votes and commits again, because its own term and vote are lost; null if it has them
  public record Obstacles(
      Damage damage,
      boolean diskFull,
      boolean memoryFull,
      @Nullable SortedSet<NodeId> awaitedTerms) {}

  /// The status of a node that has not started yet.
  public static NodeStatus starting(NodeId id) {
    return new NodeStatus(
        id,
        NodeRole.FOLLOWER,
        0,
        null,
        null,
        new Log(1, 0, 0, 0, 0, 0),
        new Obstacles(Damage.NONE, false, false, null),
        Configuration.EMPTY,
        Configuration.EMPTY,
        Collections.emptySortedSet(),
        DivergenceCheck.NONE);
  }

  /// @param leaderContactNanos see the record
  public static NodeStatus of(NodeLoop loop, @Nullable Long leaderContactNanos) {
    Raft raft = loop.raft();
    return new NodeStatus(
        raft.id(),
        raft.role(),
        raft.term(),
        raft.leader(),
        leaderContactNanos,
        new Log(
            raft.firstIndex(),
            raft.last().index(),
            raft.last().term(),
            raft.snapshotIndex(),
            raft.commitIndex(),
            loop.applier().applied().index()),
        new Obstacles(raft.damage(), loop.isDiskFull(), loop.isMemoryFull(), raft.awaitedTerms()),
        raft.members(),
        raft.committedMembers(),
        raft.membersWithOldFormats(),
        raft.divergence());
  }

  public NodeReport report(boolean isBlocked, Set<String> cutLinks, NodeReport.Details details) {
    return new NodeReport(
        id.value(),
        role,
        term,
        leader == null ? null : leader.value(),
        log.commitIndex,
        log.appliedIndex,
        log.lastIndex,
        log.lastTerm,
        isBlocked,
        cutLinks,
        details);
  }

  public boolean leads() {
    return role == NodeRole.LEADER;
  }

  /// Whether the removal of a node is committed, and no later entry adds it again.
  public boolean isRemoved(NodeId node) {
    return committedMembers.staysRemovedUntil(members, node);
  }
}
