package io.raftctl.lab.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.client.ScriptedNode;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.torture.nemesis.Repeater;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExistingClusterTest {
  private static final Repeater NONE = new Repeater(Duration.ZERO);

  @TempDir private Path folder;

  @Test
  void otherNodesAreRestoredIfOneDoesNotStart() throws Exception {
    Path broken = folder.resolve("broken");
    ShellNode program =
        new ShellNode("[ $1 = 1 ] && [ -e '" + broken + "' ] && exit 6; echo ready > \"$3\"; $4");
    try (LocalCluster cluster = start(program)) {
      ExistingCluster target = new ExistingCluster(cluster, "1", NONE);
      Files.createFile(broken);
      for (NodeProcess node : cluster.nodes().subList(0, 2)) {
        cluster.kill(node);
      }
      cluster.nodes().getLast().pause();

      assertThatExceptionOfType(ClusterException.class).isThrownBy(target::close);
      assertThat(cluster.running()).containsExactly("2", "3");
    }
  }

  /// The node gets the request to heal its links, but does not answer.
  @Test
  void linksThatMayStayCutAreNoUnknownOutcome() throws Exception {
    try (LocalCluster cluster = start(ShellNode.readyThenWaiting())) {
      ExistingCluster target = new ExistingCluster(cluster, "1", NONE);
      int port = Integer.parseInt(cluster.nodes().getFirst().address().split(":")[1]);
      ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      try (ScriptedNode _ = ScriptedNode.start(socket, _ -> new ScriptedNode.Reply.Close())) {
        assertThatExceptionOfType(ClusterException.class)
            .isThrownBy(target::close)
            .withMessageStartingWith("the cluster may still have cut links: ")
            .matches(it -> it.problem().code() == ErrorCode.UNAVAILABLE)
            .matches(it -> it.problem().hint().contains("local-cluster attach demo"));
      }
    }
  }

  private LocalCluster start(ShellNode program) {
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("demo"));
    ClusterPlan plan =
        new ClusterPlan("demo", directory, OptionalInt.empty(), OptionalInt.empty(), false, false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    return LocalCluster.start(plan, registry, program, ClusterPreparation.NONE);
  }
}
