package io.raftctl.lab.simulation.invariants;

import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.Map;

/// Follows the committed configurations. Two successive ones must not allow separate decisions (§6;
/// thesis §4.1).
public final class MemberHistory {
  private Configuration members = Configuration.EMPTY;
  private long changes;
  private long joins;
  private long failedJoins;
  private long moves;

  MemberHistory() {}

  /// Records a committed configuration.
  void follow(Configuration now) {
    Violation.unless(
        !QuorumOverlap.canDecideApart(members, now),
        "quorums: %s and then %s can decide apart",
        members,
        now);
    changes += sameRoles(now, members) ? 0 : 1;
    for (NodeId joiner : members.joining()) {
      joins += now.votes(joiner) ? 1 : 0;
      failedJoins += now.removed().contains(joiner) ? 1 : 0;
    }
    for (Map.Entry<NodeId, String> member : members.addresses().entrySet()) {
      String address = now.addresses().get(member.getKey());
      moves += address == null || address.equals(member.getValue()) ? 0 : 1;
    }
    members = now;
  }

  /// The members by the last committed configuration; empty before the first one.
  Configuration members() {
    return members;
  }

  /// The number of changes of voters or learners.
  public long changes() {
    return changes;
  }

  /// The number of joining nodes that became voters.
  public long joins() {
    return joins;
  }

  /// The number of joining nodes that were removed because they did not catch up.
  public long failedJoins() {
    return failedJoins;
  }

  /// The number of changed addresses.
  public long moves() {
    return moves;
  }

  private static boolean sameRoles(Configuration one, Configuration other) {
    return one.voters().equals(other.voters())
        && one.outgoing().equals(other.outgoing())
        && one.learners().equals(other.learners());
  }
}
