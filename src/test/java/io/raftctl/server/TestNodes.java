package io.raftctl.server;

import io.raftctl.api.Address;
import io.raftctl.api.NodeLog;
import io.raftctl.cli.node.ForegroundNode;
import io.raftctl.node.Node;
import io.raftctl.node.time.NodeClock;
import io.raftctl.raft.NodeId;
import io.raftctl.statemachine.access.AccessTable;
import io.raftctl.statemachine.exec.ExecSettings;

/// Starts nodes in this process, with the pages that `raftctl node` gives them.
public final class TestNodes {
  private TestNodes() {}

  public static NodeServer start(NodeSettings settings, NodeLog log) {
    return start(settings, (ExecSettings) null, log);
  }

  public static NodeServer start(NodeSettings settings, ExecSettings exec, NodeLog log) {
    return NodeServer.start(settings, exec, ForegroundNode.pages(settings), log);
  }

  public static NodeServer start(
      NodeSettings settings, Node node, NodeServer.NodeStarter starter, NodeLog log) {
    return NodeServer.serve(
        settings, node, null, null, starter, ForegroundNode.pages(settings), log);
  }

  /// A node that has not begun.
  public static Node starting(NodeId id) {
    return new Node(id, NodeClock.SYSTEM, AccessTable.EMPTY);
  }

  /// The first client URL of a member of `raftctl etcd`.
  public static Address clientAddress(NodeServer server) {
    return Address.ofFirstUrl(server.attributes().clientUrls()).orElseThrow();
  }
}
