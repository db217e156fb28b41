package io.raftctl.lab.cluster;

import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.process.NodeProgram;
import java.nio.file.Path;
import java.util.List;

/// Runs a shell script in place of a node, because a script starts in a millisecond. It answers no
/// requests.
///
/// @param script gets the node's id as `$1`, the cluster as `$2` and the ready file as `$3`; `$4`
///   is replaced by a command that waits
public record ShellNode(String script) implements NodeProgram {
  /// A node that reports that it is ready, and then waits: for the end of its input if it ends with
  /// its parent, otherwise for ten minutes.
  public static ShellNode readyThenWaiting() {
    return new ShellNode("echo \"node $1 of $2\"; echo ready > \"$3\"; $4");
  }

  @Override
  public List<String> command(
      NodeDescription node,
      String cluster,
      List<String> peerOptions,
      Path readyFile,
      boolean endsWithParent) {
    String wait = endsWithParent ? "cat" : "sleep 600";
    return List.of(
        "/bin/sh",
        "-c",
        script.replace("$4", "exec " + wait),
        "node",
        node.id(),
        cluster,
        readyFile.toString());
  }
}
