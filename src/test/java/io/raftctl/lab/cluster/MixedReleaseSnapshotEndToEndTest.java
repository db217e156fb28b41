package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.AdminClient;
import io.raftctl.client.ClientSession;
import io.raftctl.client.ClusterClient;
import io.raftctl.client.Outcome;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.ReleasedJar;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// During an upgrade, a node that was down gets a snapshot with large values from a node of another
/// release.
@Soak
@EndToEnd
class MixedReleaseSnapshotEndToEndTest {
  private static final Duration WAIT = Duration.ofSeconds(60);
  private static final int KEYS = 8;

  @TempDir private Path folder;
  private final Set<String> upgraded = new HashSet<>();

  @Test
  void oldNodeInstallsTheSnapshotOfANewLeader() {
    sendSnapshotToNode3(ReleasedJar.path(), Set.of("1", "2"));
  }

  @Test
  void newNodeInstallsTheSnapshotOfAnOldLeader() {
    sendSnapshotToNode3(ReleasedJar.path(), Set.of("3"));
  }

  private NodeProgram program(Path oldJar) {
    return (node, name, peerOptions, readyFile, endsWithParent) -> {
      List<String> words =
          new ArrayList<>(
              new JarNodeProgram().command(node, name, peerOptions, readyFile, endsWithParent));
      words.add("--snapshot-bytes=2000000");
      if (!upgraded.contains(node.id())) {
        JarNodeProgram.replaceJar(words, oldJar);
      }
      return words;
    };
  }

  /// 300 KB.
  private static String value(int key) {
    return ("<" + key + ">").repeat(100_000);
  }

  private void sendSnapshotToNode3(Path oldJar, Set<String> newNodes) {
    NodeProgram program = program(oldJar);
    try (LocalCluster cluster = JarNodeProgram.start(folder, 3, program, ClusterPreparation.NONE)) {
      ClusterClient client =
          new ClusterClient(cluster.endpoints("the test"), WAIT, new ClientSession());
      NodeProcess third = cluster.nodes().getLast();
      awaitConvergence(cluster);
      upgrade(cluster, newNodes);
      assertThat(cluster.nodes()).allMatch(node -> Files.exists(firstSegment(node)));
      cluster.stop(third);
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.submit("put k" + key + " " + value(key)))
            .isInstanceOf(Outcome.Done.class);
      }
      for (NodeProcess other : cluster.nodes().subList(0, 2)) {
        writeUntilFirstSegmentIsGone(client, other);
      }

      cluster.start(third);
      awaitConvergence(cluster);

      AdminClient admin = new AdminClient(client);
      Await.until("node 3 leads", () -> "3".equals(admin.transfer("3").leader()));
      for (int key = 0; key < KEYS; key++) {
        assertThat(client.read("get k" + key).reply()).isEqualTo(value(key));
      }
    }
  }

  /// All nodes begin with the old release. A majority of new nodes would begin with the newest
  /// formats if the old node started late.
  private void upgrade(LocalCluster cluster, Set<String> ids) {
    for (NodeProcess node : cluster.nodes()) {
      if (ids.contains(node.id())) {
        cluster.stop(node);
        upgraded.add(node.id());
        cluster.start(node);
        awaitConvergence(cluster);
      }
    }
  }

  private static void writeUntilFirstSegmentIsGone(ClusterClient client, NodeProcess node) {
    Await.until(
        "node " + node.id() + " has deleted its first segment",
        () -> {
          assertThat(client.submit("put filler " + value(0))).isInstanceOf(Outcome.Done.class);
          return !Files.exists(firstSegment(node));
        });
  }

  private static Path firstSegment(NodeProcess node) {
    return node.description().data().resolve("log-00000001");
  }

  private static void awaitConvergence(LocalCluster cluster) {
    Await.until("all nodes have the same log", () -> cluster.observe().converged(cluster.ids()));
  }
}
