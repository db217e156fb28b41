package io.raftctl.lab.cluster.process;

import io.raftctl.lab.cluster.directory.NodeDescription;
import java.nio.file.Path;
import java.util.List;

/// The command line that starts a node. Tests replace it, and `raftctl torture` adds options.
public interface NodeProgram {
  /// Returns the words of the command line.
  ///
  /// @param peerOptions the options by which the node finds the others: `--peers` with the first
  ///   members as `ID=HOST:PORT,…`, or `--join` with the addresses of members for a node that is
  ///   added later
  /// @param readyFile the file that the program writes once it serves
  /// @param endsWithParent whether the program ends when its standard input does
  List<String> command(
      NodeDescription node,
      String cluster,
      List<String> peerOptions,
      Path readyFile,
      boolean endsWithParent);
}
