package io.raftctl.lab.torture.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.client.ScriptedNode.Request;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.testing.LongRun;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@LongRun
class ProcessNemesisTest {
  /// These seeds differ only in the highest two of 48 bits, and so do the numbers drawn from them.
  /// Each result of `nextInt(4)` and `nextBoolean()` occurs, so every kind of disk fault is tried.
  private static final long[] SEEDS = {0, 1L << 46, 2L << 46, 3L << 46};

  @TempDir private Path folder;

  private LocalCluster start() {
    return start(ShellNode.readyThenWaiting());
  }

  private LocalCluster start(ShellNode program) {
    ClusterPlan plan =
        new ClusterPlan(
            "demo", directory(), OptionalInt.empty(), OptionalInt.empty(), false, false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    return LocalCluster.start(plan, registry, program, ClusterPreparation.NONE);
  }

  private ClusterDirectory directory() {
    return new ClusterDirectory(folder.resolve("demo"));
  }

  private static Nemesis nemesis(LocalCluster cluster, Endpoints endpoints, Gate gate, long seed) {
    return new ProcessNemesis(
        cluster, endpoints, "", gate, new Random(seed), Nemesis.RECOVERY_TIME_MAX);
  }

  /// The cluster refuses a removed node for good. Its data stay.
  @Test
  void newNodeGetsNoIdOfARemovedOne() throws Exception {
    String members =
        """
        {"cluster":"c","members":[{"id":"4","role":"voter"},{"id":"5","role":"voter"}]}
        """;
    try (ScriptedNode leader = ScriptedNode.leader(_ -> new ScriptedNode.Reply.Json(200, members));
        LocalCluster cluster = start()) {
      Files.createDirectory(directory().data("4"));
      Endpoints endpoints = Endpoints.parse(leader.endpoint().toString(), "the test");
      Nemesis nemesis = nemesis(cluster, endpoints, new Gate(), 1);
      assertThat(nemesis.inject(Fault.MEMBERSHIP).words()).endsWith(" by 5");
      assertThat(cluster.ids()).hasSize(3).contains("5").doesNotContain("4");
    }
  }

  /// The first request to cut links gets no answer, and neither does the first one to heal them.
  @Test
  void busyNodesAreAskedAgainToChangeTheirLinks() throws Exception {
    Set<String> asked = new ConcurrentSkipListSet<>();
    Function<Request, Reply> script =
        it ->
            it.target().equals("GET /v1/status") || asked.add(it.target())
                ? new Reply.Close()
                : new Reply.Json(200, "{\"blocked\":false,\"blockedLinks\":[]}");
    List<ScriptedNode> ports = new ArrayList<>();
    try (LocalCluster cluster = start()) {
      for (NodeProcess node : cluster.nodes()) {
        int port = Integer.parseInt(node.address().split(":")[1]);
        ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
        ports.add(ScriptedNode.start(socket, script));
      }
      Endpoints endpoints = Endpoints.parse(String.join(",", cluster.endpoints()), "the test");
      Nemesis nemesis = nemesis(cluster, endpoints, new Gate(), 1);
      assertThat(nemesis.inject(Fault.PARTITION).words()).startsWith("cut ");
      assertThat(asked).containsExactly("POST /v1/block", "POST /v1/unblock");
    } finally {
      for (ScriptedNode port : ports) {
        port.close();
      }
    }
  }

  /// These nodes run, but answer no requests.
  @Test
  void restartFailsIfTheClusterDoesNotServeAgain() throws Exception {
    try (LocalCluster cluster = start()) {
      assertRestartFails(
          cluster,
          "2s after the restart of node [1-3], there was no leader or not every node answered");
    }
  }

  @Test
  void restartFailsIfANodeHasToBeKilled() throws Exception {
    try (LocalCluster cluster = start(new ShellNode("trap '' TERM; echo ready > \"$3\"; $4"))) {
      assertRestartFails(cluster, "node [1-3] did not end within 2s of SIGTERM");
      for (NodeProcess node : cluster.nodes()) {
        cluster.kill(node); // The end of the cluster would wait for them.
      }
    }
  }

  private static void assertRestartFails(LocalCluster cluster, String message) {
    Endpoints endpoints = Endpoints.parse(String.join(",", cluster.endpoints()), "the test");
    Nemesis nemesis =
        new ProcessNemesis(
            cluster, endpoints, "", new Gate(), new Random(1), Duration.ofSeconds(2));
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> nemesis.inject(Fault.RESTART))
        .satisfies(failure -> assertThat(failure.getMessage()).matches(message));
  }

  @Test
  void closedGateStopsAllFaults() throws Exception {
    Gate gate = new Gate();
    gate.close();
    try (LocalCluster cluster = start()) {
      var before = cluster.description().nodes();
      Endpoints endpoints = Endpoints.parse(String.join(",", cluster.endpoints()), "the test");
      for (Fault fault : Fault.values()) {
        for (long seed : SEEDS) {
          Nemesis nemesis = nemesis(cluster, endpoints, gate, seed);
          assertThatExceptionOfType(ClusterException.class)
              .as(fault + " with seed " + seed)
              .isThrownBy(() -> nemesis.inject(fault))
              .withMessage("no fault is injected, since this process is shutting down");
        }
      }
      assertThat(cluster.running()).hasSize(3);
      assertThat(cluster.description().nodes()).isEqualTo(before);
    }
  }
}
