package io.raftctl.service.admin;

import io.raftctl.api.ErrorCode;
import io.raftctl.api.Problem;
import io.raftctl.raft.NodeId;
import java.util.List;

/// Ids that no node may have. Some are selectors of nodes on the command line. Others are names of
/// folders, which would collide with data directories that are named after ids.
public final class ReservedIds {
  private static final List<String> IDS = List.of("leader", "follower", "all", ".", "..");

  private ReservedIds() {}

  public static boolean contain(NodeId id) {
    return IDS.contains(id.value());
  }

  /// The error for such an id.
  public static Problem refusal(NodeId id) {
    return new Problem(
        ErrorCode.USAGE,
        "'" + id + "' is a reserved word and cannot be the id of a node",
        "choose another id");
  }
}
