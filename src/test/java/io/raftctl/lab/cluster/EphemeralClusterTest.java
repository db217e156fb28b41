package io.raftctl.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.security.ClientCredentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// While the supervisor of an ephemeral cluster deletes it, other processes leave it alone. They
/// would also delete the logs that an error has named.
class EphemeralClusterTest {
  private static final int FILES = 3_000;

  @TempDir private Path folder;
  private ClusterRegistry registry;
  private ClusterPlan plan;

  @BeforeEach
  void choosePlan() {
    registry = new ClusterRegistry(folder.resolve("state"));
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("raftctl-broken-1"));
    plan =
        new ClusterPlan("broken", directory, OptionalInt.of(1), OptionalInt.empty(), true, false)
            .searchingFrom(Ports.randomBase()); // Each process of the tests has its own ports.
  }

  @Test
  void othersKeepTheLogsOfAFailedStart() throws Exception {
    boolean _ = plan.directory().prepare();
    ClusterDescription claimed = new ClusterClaim(plan, registry).take(-1);
    ShellNode failing = new ShellNode("echo reason; exit 6");
    LocalCluster cluster =
        new LocalCluster(claimed, registry, failing, ClientCredentials.NONE, true);
    assertThatExceptionOfType(ClusterException.class).isThrownBy(cluster::startAll);

    cluster.abandon();
    assertThat(registry.list()).hasSize(1);
    assertThat(registry.deleteAbandoned(folder)).isZero();
    cluster.discard();

    assertThat(plan.directory().log("1")).hasContent("reason");
    assertThat(registry.list()).isEmpty();
  }

  @Test
  void othersKeepTheLogsOfAClusterThatIsEnding() throws Exception {
    Path broken = folder.resolve("broken");
    ShellNode failing =
        new ShellNode(
            "[ ! -e %s ] || { echo reason; exit 6; }; ".formatted(broken)
                + ShellNode.readyThenWaiting().script());
    AtomicBoolean ended = new AtomicBoolean();
    FutureTask<Boolean> other =
        new FutureTask<>(() -> {
          while (!ended.get()) {
            registry.list();
          }
          return true;
        });
    try (LocalCluster cluster =
        LocalCluster.start(plan, registry, failing, ClusterPreparation.NONE)) {
      NodeProcess node = cluster.nodes().getFirst();
      cluster.kill(node);
      Files.createFile(broken);
      assertThatExceptionOfType(ClusterException.class).isThrownBy(() -> cluster.start(node));
      for (int i = 0; i < FILES; i++) {
        Files.createDirectories(plan.directory().data("1").resolve(Integer.toString(i)));
      }
      Thread.ofPlatform().start(other);
    } finally {
      ended.set(true);
    }
    assertThat(other.get()).isTrue();
    assertThat(plan.directory().log("1")).content().endsWith("reason\n");
  }
}
