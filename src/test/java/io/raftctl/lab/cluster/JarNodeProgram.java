package io.raftctl.lab.cluster;

import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.process.JavaNodeProgram;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.testing.Launcher;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/// Runs the nodes of a local cluster from the jar that the build has made. Java is started without
/// the launcher, but with the launcher's AOT cache for nodes.
final class JarNodeProgram implements NodeProgram {
  /// Starts a cluster of such nodes, with its data and its registry in `folder`.
  static LocalCluster start(Path folder, int nodes) {
    return start(folder, nodes, new JarNodeProgram(), ClusterPreparation.NONE);
  }

  /// The same for nodes with another command line, and after a preparation.
  static LocalCluster start(
      Path folder, int nodes, NodeProgram program, ClusterPreparation preparation) {
    ClusterPlan plan =
        new ClusterPlan(
            "demo",
            new ClusterDirectory(folder.resolve("demo")),
            OptionalInt.of(nodes),
            OptionalInt.empty(),
            false,
            false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("registry"));
    return LocalCluster.start(plan, registry, program, preparation);
  }

  /// Changes the command line of such a node, so that it runs another jar.
  static void replaceJar(List<String> words, Path jar) {
    words.set(words.indexOf("-jar") + 1, jar.toString());
    words.removeIf(word -> word.startsWith("-XX:AOTCache="));
  }

  @Override
  public List<String> command(
      NodeDescription node,
      String cluster,
      List<String> peerOptions,
      Path readyFile,
      boolean endsWithParent) {
    List<String> words =
        new ArrayList<>(
            JavaNodeProgram.small().command(node, cluster, peerOptions, readyFile, endsWithParent));
    int program = words.indexOf("-cp");
    words.subList(program, program + 3).clear();
    words.addAll(
        program,
        List.of("-XX:AOTCache=" + Launcher.nodeCache(), "-jar", System.getProperty("raftctl.jar")));
    if (!Launcher.LOCAL_NODES.isEmpty()) {
      words.addAll(program, List.of(Launcher.LOCAL_NODES.split(" ")));
    }
    return words;
  }
}
