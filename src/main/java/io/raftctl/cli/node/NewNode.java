package io.raftctl.cli.node;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Options;
import io.raftctl.raft.NodeId;
import io.raftctl.service.admin.ReservedIds;

/// The names that the command line may give to a new node and to a new cluster.
public final class NewNode {
  private NewNode() {}

  /// The name of a new cluster.
  public static String cluster(String text) {
    if (!text.matches("[A-Za-z0-9._-]{1,64}")) {
      throw ClusterException.usage(
          "'" + text + "' is not a cluster id", "use 1 to 64 letters, digits, '.', '_' or '-'");
    }
    return text;
  }

  /// The id of a new node.
  public static NodeId id(String text) {
    NodeId id = Options.read(() -> new NodeId(text));
    if (ReservedIds.contain(id)) {
      throw new ClusterException(ReservedIds.refusal(id));
    }
    return id;
  }
}
