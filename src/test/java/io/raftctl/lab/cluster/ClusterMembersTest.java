package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.process.NodeProgram;
import io.raftctl.testing.Await;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterMembersTest {
  /// In a slow cluster without a leader, another change can take minutes.
  @Test
  void interruptEndsTheWaitForAnotherChange(@TempDir Path folder) throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch end = new CountDownLatch(1);
    NodeProgram program =
        (node, cluster, peerOptions, readyFile, endsWithParent) -> {
          if (node.id().equals("2")) {
            begun.countDown();
            Await.until("the change may end", () -> end.getCount() == 0);
          }
          return ShellNode.readyThenWaiting()
              .command(node, cluster, peerOptions, readyFile, endsWithParent);
        };
    ClusterPlan plan =
        new ClusterPlan(
            "demo",
            new ClusterDirectory(folder.resolve("demo")),
            OptionalInt.of(1),
            OptionalInt.empty(),
            false,
            false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    try (LocalCluster cluster =
        LocalCluster.start(plan, registry, program, ClusterPreparation.NONE)) {
      NodeProcess first = cluster.nodes().getFirst();
      FutureTask<NodeProcess> change =
          new FutureTask<>(() -> cluster.members().replace(first, "2"));
      Thread.ofPlatform().start(change);
      begun.await();
      FutureTask<NodeProcess> addition = new FutureTask<>(() -> cluster.members().add(null));
      Thread.ofPlatform().start(addition).interrupt();
      try {
        assertThatExceptionOfType(ExecutionException.class)
            .isThrownBy(() -> addition.get(20, TimeUnit.SECONDS))
            .withMessageEndingWith(": interrupted");
      } finally {
        end.countDown();
        change.get();
      }
    }
  }
}
