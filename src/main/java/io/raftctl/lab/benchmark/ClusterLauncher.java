package io.raftctl.lab.benchmark;

import io.raftctl.api.ClusterException;
import io.raftctl.api.file.FileErrors;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.directory.ClusterCertificates;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Starts temporary clusters for `bench` and `torture`.
public final class ClusterLauncher {
  private final String purpose;
  private final int nodes;
  private final Path parent;
  private final NodeProgram program;
  private final ClusterRegistry registry;
  private final boolean tls;

  /// @param purpose the first word of the clusters' names
  /// @param nodes the number of nodes of each cluster
  /// @param parent the directory for the data. The system's temporary directory is often not on the
  ///   disk that should be measured
  /// @param program how a node is started
  /// @param registry lists the clusters while they run
  /// @param tls whether the clusters use TLS
  public ClusterLauncher(
      String purpose,
      int nodes,
      Path parent,
      NodeProgram program,
      ClusterRegistry registry,
      boolean tls) {
    this.purpose = purpose;
    this.nodes = nodes;
    this.parent = parent;
    this.program = program;
    this.registry = registry;
    this.tls = tls;
  }

  public int nodes() {
    return nodes;
  }

  /// Starts a cluster, and returns once every node serves. The cluster ends with this process.
  public TemporaryCluster start() {
    // The process id makes the name unique among running clusters.
    String name = purpose + "-" + ProcessHandle.current().pid();
    ClusterPlan plan = ClusterPlan.temporary(name, new ClusterDirectory(parent), nodes);
    plan.check(); // Before a directory is created.
    return new TemporaryCluster(
        LocalCluster.start(
            plan.in(directory()), registry, program, ClusterCertificates.preparation(tls)));
  }

  /// The type of the data's file system. On `tmpfs` a sync costs nothing.
  public String fileSystem() {
    try {
      return Files.getFileStore(parent).type();
    } catch (IOException e) {
      return "unknown";
    }
  }

  private ClusterDirectory directory() {
    if (!Files.isDirectory(parent)) {
      throw ClusterException.local(
          "there is no directory " + parent, "choose another one with --data");
    }
    try {
      return new ClusterDirectory(Files.createTempDirectory(parent, "raftctl-" + purpose + "-"));
    } catch (IOException e) {
      throw FileErrors.failed(
          "cannot create a directory in " + parent, e, "choose another one with --data");
    }
  }
}
