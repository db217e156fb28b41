package io.raftctl.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryClusterTest {
  /// Otherwise the nodes would be killed, and could still write while their data are deleted.
  @Test
  void nodesEndGracefullyInSpiteOfAnInterrupt(@TempDir Path folder) throws Exception {
    Path ended = folder.resolve("ended");
    ShellNode graceful =
        new ShellNode(
            "trap 'sleep 0.2; echo >%s; exit' TERM; echo >\"$3\"; while :; do sleep 0.05; done"
                .formatted(ended));
    ClusterDirectory directory = ClusterDirectory.temporary("interrupted");
    ClusterPlan plan =
        new ClusterPlan(
            "interrupted", directory, OptionalInt.of(1), OptionalInt.empty(), true, false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    try (TemporaryCluster _ =
        new TemporaryCluster(
            LocalCluster.start(plan, registry, graceful, ClusterPreparation.NONE))) {
      Thread.currentThread().interrupt();
    }

    assertThat(Thread.interrupted()).isTrue();
    assertThat(ended).exists();
    assertThat(directory.path()).doesNotExist();
  }
}
