package io.raftctl.node.events;

import io.raftctl.raft.EntryId;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import io.raftctl.raft.role.NodeRole;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a node's state that events contain.
///
/// @param peers a leader's indexes for the other members; empty in other roles
/// @param unrecorded whether the log and the timeout may have changed after this state without an
///   event. Real nodes report them only to readers
/// @param obstacle the reason why this node takes no writes, or null
/// @param members the voters and learners by the last configuration in the log
public record NodeState(
    ProcessState process,
    NodeRole role,
    long term,
    Election election,
    Timeout timeout,
    Log log,
    List<Peer> peers,
    boolean unrecorded,
    @Nullable Obstacle obstacle,
    Configuration members,
    Links links) {
  /// More terms are of no use to a reader, and each state would keep them.
  static final int TERMS_MAX = 64;

  /// A node that has never run.
  public static final NodeState NEW =
      new NodeState(
          new ProcessState(false, false),
          NodeRole.FOLLOWER,
          0,
          new Election(null, null, List.of()),
          Timeout.NONE,
          new Log(List.of(), 0, 0, 0, 0),
          List.of(),
          false,
          null,
          Configuration.EMPTY,
          new Links(List.of(), List.of()));

  /// @param up whether the process runs. If not, the state is that from before its end, except that
  ///   the end of a real process heals the links that it has cut
  public record ProcessState(boolean up, boolean paused) {}

  /// The election of the current term.
  ///
  /// @param leader the leader as far as this node knows, or null
  /// @param vote the candidate that has this node's vote, or null
  /// @param votes the nodes that vote for this candidate, or that have elected this leader
  public record Election(@Nullable NodeId leader, @Nullable NodeId vote, List<NodeId> votes) {}

  /// @param termStarts the first entry of each term in the log, or of the last [#TERMS_MAX] terms.
  ///   Entries before the log are in a snapshot
  /// @param last the index of the last entry
  /// @param snapshot the last index in the newest snapshot, or 0
  public record Log(
      List<EntryId> termStarts, long last, long commit, long applied, long snapshot) {}

  /// @param cut the nodes to which this one can send nothing
  /// @param ignored the nodes whose messages this one drops, because links were cut at this node
  public record Links(List<NodeId> cut, List<NodeId> ignored) {}

  /// The timeout after which a node campaigns, or a leader steps down because no majority answers.
  ///
  /// @param dueMicros the time at which it ends if no message arrives; 0 for no timeout
  /// @param wholeMicros its whole length
  public record Timeout(long dueMicros, long wholeMicros) {
    static final Timeout NONE = new Timeout(0, 0);
  }

  /// The state that a leader keeps for a follower, as in Figure 2 of the paper.
  public record Peer(NodeId node, long nextIndex, long matchIndex) {}

  public boolean leads() {
    return role == NodeRole.LEADER;
  }

  /// Whether the process runs and is not paused.
  public boolean answers() {
    return process.up && !process.paused;
  }

  /// Whether the node does not answer, for this reason.
  public boolean isSilentFor(Obstacle reason) {
    return !process.up && obstacle == reason;
  }

  /// The term of the entry at `index`; 0 if the log does not have the entry, or if `termStarts` no
  /// longer contains its term.
  public long termAt(long index) {
    long term = 0;
    for (EntryId start : log.termStarts) {
      if (start.index() <= index) {
        term = start.term();
      }
    }
    return index > log.last ? 0 : term;
  }

  NodeState withProcess(boolean up, boolean paused) {
    return copy(new ProcessState(up, paused), timeout, log, unrecorded, links);
  }

  NodeState withCut(List<NodeId> cut, List<NodeId> ignored) {
    return copy(process, timeout, log, unrecorded, new Links(cut, ignored));
  }

  NodeState withTimeout(Timeout timeout) {
    return copy(process, timeout, log, unrecorded, links);
  }

  /// The same state with a longer log.
  public NodeState withLast(long last) {
    Log longer = new Log(log.termStarts, last, log.commit, log.applied, log.snapshot);
    return copy(process, timeout, longer, unrecorded, links);
  }

  NodeState withUnrecorded(boolean unrecorded) {
    return copy(process, timeout, log, unrecorded, links);
  }

  private NodeState copy(
      ProcessState process, Timeout timeout, Log log, boolean unrecorded, Links links) {
    return new NodeState(
        process, role, term, election, timeout, log, peers, unrecorded, obstacle, members, links);
  }

  /// Whether at most the log, indexes and timeouts differ.
  boolean equalsExceptLogAndTimeout(NodeState other) {
    return process.equals(other.process)
        && term == other.term
        && role == other.role
        && election.equals(other.election)
        && unrecorded == other.unrecorded
        && obstacle == other.obstacle
        && members.equals(other.members)
        && links.equals(other.links);
  }
}
