package io.raftctl.raft.members;

import io.raftctl.raft.NodeId;
import java.util.SortedMap;

/// The identity of a node and its cluster, as stored in its directory. The node sends it along with
/// its messages.
///
/// @param records the incarnations of the members, by the node's latest configuration
/// @param rejoins how often this node has rejoined or was added again, by that configuration
/// @param mayRejoin whether its operator lets this directory replace a lost one
/// @param isRolledBack whether the directory has turned out to be an old copy
/// @param openings the last ones of its log
public record NodeIdentity(
    NodeId id,
    long incarnation,
    ClusterIdentity cluster,
    SortedMap<NodeId, Long> records,
    long rejoins,
    boolean mayRejoin,
    boolean isRolledBack,
    TermOpenings openings) {

  /// Whether the node's own log records this directory.
  public boolean isRecorded() {
    return records.containsKey(id) && !recordsOther(id, incarnation);
  }

  /// Whether the node's log records another incarnation for a member.
  public boolean recordsOther(NodeId member, long itsIncarnation) {
    Long recorded = records.get(member);
    return recorded != null && recorded != itsIncarnation;
  }

  /// Whether `members` records another directory for this node, and is not simply too old to know
  /// that the node has rejoined.
  public boolean contradicts(Configuration members) {
    return members.hasOtherIncarnation(id, incarnation) && !hasReturnedAfter(members);
  }

  /// Whether the node has rejoined, or was added again, by an entry after `members`.
  public boolean hasReturnedAfter(Configuration members) {
    return rejoins > members.rejoinsOf(id);
  }

  /// Whether this directory was the member's, and `members` has replaced it by a newer one.
  public boolean isReplacedIn(Configuration members) {
    return isRecorded() && contradicts(members);
  }
}
