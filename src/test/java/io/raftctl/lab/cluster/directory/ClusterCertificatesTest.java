package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.ShellNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterCertificatesTest {
  @TempDir private Path folder;

  /// The authority's key may be kept elsewhere. Only new nodes need it.
  @Test
  void newNodeDoesNotStartWithoutTheKeyOfTheAuthority() throws Exception {
    Path tls = folder.resolve("demo/tls");
    start().close();
    Files.delete(tls.resolve("ca.key"));
    start().close();

    Files.delete(tls.resolve("2.crt"));
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(this::start)
        .withMessage("cannot make a certificate for node 2: there is no file " + tls + "/ca.key")
        .satisfies(e -> assertThat(e.problem().hint()).isEqualTo("restore the files in " + tls));
    ClusterDescription failed = new ClusterDirectory(folder.resolve("demo")).read().orElseThrow();
    assertThat(failed.running()).as("node 1 ended").isFalse();
  }

  private LocalCluster start() {
    ClusterPlan plan =
        new ClusterPlan(
            "demo",
            new ClusterDirectory(folder.resolve("demo")),
            OptionalInt.of(2),
            OptionalInt.empty(),
            false,
            false);
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    return LocalCluster.start(
        plan, registry, ShellNode.readyThenWaiting(), ClusterCertificates.preparation(true));
  }
}
