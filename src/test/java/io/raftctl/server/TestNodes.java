package io.raftctl.server;

import io.raftctl.api.NodeLog;
import io.raftctl.cli.node.ForegroundNode;
import io.raftctl.statemachine.exec.ExecSettings;

/// Starts nodes in this process, with the pages that `raftctl node` gives them.
public final class TestNodes {
  private TestNodes() {}

  public static NodeServer start(NodeSettings settings, NodeLog log) throws StartException {
    return start(settings, (ExecSettings) null, log);
  }

  public static NodeServer start(NodeSettings settings, ExecSettings exec, NodeLog log)
      throws StartException {
    return NodeServer.start(settings, exec, ForegroundNode.pages(settings), log);
  }

  public static NodeServer start(NodeSettings settings, NodeServer.NodeStarter starter, NodeLog log)
      throws StartException {
    return NodeServer.start(settings, starter, ForegroundNode.pages(settings), log);
  }
}
