package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.NodeProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The system's clock is set while an ephemeral cluster runs.
///
/// Linux then reports other start times for all processes. The tests change the times in
/// `cluster.json` instead, because they must not set the clock.
@EnabledOnOs(OS.LINUX)
class SetClockTest {
  private static final Pattern STARTED =
      Pattern.compile("(\"(?:started|supervisorStarted)\": *)([0-9]+)");

  /// A shell script with the command line of a node.
  private static final NodeProgram NODE =
      (node, cluster, peerOptions, readyFile, endsWithParent) ->
          List.of(
              "/bin/sh",
              "-c",
              "echo ready > \"$8\"; read -r line",
              "node",
              "--id",
              node.id(),
              "--cluster",
              cluster,
              "--data-dir",
              node.data().toString(),
              "--ready-file",
              readyFile.toString());

  @TempDir private Path folder;
  private ClusterRegistry registry;
  private ClusterDirectory directory;
  private LocalCluster cluster;

  @BeforeEach
  void start() throws Exception {
    registry = new ClusterRegistry(folder.resolve("state"));
    directory = new ClusterDirectory(folder.resolve("raftctl-demo"));
    ClusterPlan plan =
        new ClusterPlan("demo", directory, OptionalInt.of(2), OptionalInt.empty(), true, false);
    cluster = LocalCluster.start(plan, registry, NODE, ClusterPreparation.NONE);
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private String saved() throws IOException {
    return Files.readString(directory.path().resolve("cluster.json"));
  }

  private void save(String changed) throws IOException {
    Files.writeString(directory.path().resolve("cluster.json"), changed);
  }

  private void setClock() throws IOException {
    String before = saved();
    save(
        STARTED
            .matcher(before)
            .replaceAll(it -> it.group(1) + (Long.parseLong(it.group(2)) - 10_000)));
    assertThat(saved()).isNotEqualTo(before);
  }

  /// All nodes are down, so that only the supervisor shows that the cluster is in use.
  @Test
  void clusterIsStillSupervised() throws Exception {
    for (NodeProcess node : cluster.nodes()) {
      cluster.kill(node);
    }
    setClock();

    assertThat(registry.deleteAbandoned(folder)).isZero();
    assertThat(registry.list())
        .extracting(ClusterDescription::state)
        .containsExactly(State.SUPERVISED);
    assertThat(directory.path()).exists();
  }
}
