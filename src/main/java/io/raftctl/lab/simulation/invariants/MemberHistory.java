package io.raftctl.lab.simulation.invariants;

import io.raftctl.lab.simulation.coverage.Mark;
import io.raftctl.raft.NodeId;
import io.raftctl.raft.members.Configuration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Follows the committed configurations. Two successive ones must not allow separate decisions (§6;
/// thesis §4.1).
public final class MemberHistory {
  private Configuration members = Configuration.EMPTY;
  private final List<Mark> marks = new ArrayList<>();

  /// Records a committed configuration.
  void follow(Configuration now) {
    Violation.unless(
        !QuorumOverlap.canDecideApart(members, now),
        "quorums: %s and then %s can decide apart",
        members,
        now);
    if (!sameRoles(now, members)) {
      marks.add(Mark.MEMBERS_CHANGED);
    }
    if (members.removed().stream().anyMatch(now::contains)) {
      marks.add(Mark.REMOVED_NODE_RETURNED);
    }
    for (NodeId joiner : members.joining()) {
      if (now.votes(joiner)) {
        marks.add(Mark.NODE_JOINED);
      } else if (now.removed().contains(joiner)) {
        marks.add(Mark.JOINER_DISMISSED);
      }
    }
    for (Map.Entry<NodeId, String> member : members.addresses().entrySet()) {
      String address = now.addresses().get(member.getKey());
      if (address != null && !address.equals(member.getValue())) {
        marks.add(Mark.NODE_MOVED);
      }
    }
    members = now;
  }

  /// The members by the last committed configuration; empty before the first one.
  Configuration members() {
    return members;
  }

  /// A mark for each change of roles or addresses, in the order of the log.
  public List<Mark> marks() {
    return marks;
  }

  private static boolean sameRoles(Configuration one, Configuration other) {
    return one.voters().equals(other.voters())
        && one.outgoing().equals(other.outgoing())
        && one.learners().equals(other.learners());
  }
}
