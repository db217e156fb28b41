package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.process.NodeProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A start that is refused changes nothing.
class RefusedStartTest {
  @TempDir private Path folder;
  private ClusterRegistry registry;
  private ClusterDirectory directory;

  @BeforeEach
  void chooseDirectories() {
    registry = new ClusterRegistry(folder.resolve("state"));
    directory = new ClusterDirectory(folder.resolve("demo"));
  }

  private ClusterPlan plan(String name, boolean ephemeral) {
    return new ClusterPlan(
        name, directory, OptionalInt.of(1), OptionalInt.empty(), ephemeral, false);
  }

  /// As with `--exec`.
  private static ClusterPreparation program(String command) {
    return cluster -> new ClusterDirectory(cluster.directory()).writeProgram(command, "lines");
  }

  private LocalCluster start(NodeProgram node, ClusterPreparation preparation) {
    return LocalCluster.start(plan("demo", false), registry, node, preparation);
  }

  private void assertRefused(ClusterPlan plan, ClusterPreparation preparation) {
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(
            () -> LocalCluster.start(plan, registry, ShellNode.readyThenWaiting(), preparation))
        .withMessageContaining("'no-such-program' cannot be run");
  }

  @Test
  void temporaryDirectoryIsDeleted() throws Exception {
    Files.createDirectory(directory.path());

    assertRefused(plan("demo", true), program("no-such-program"));

    assertThat(directory.path()).doesNotExist();
    assertThat(registry.list()).isEmpty();
  }

  /// The directory may be a mount point.
  @Test
  void directoryOfTheUserStays() throws Exception {
    Files.createDirectory(directory.path());

    assertRefused(plan("demo", false), program("no-such-program"));

    assertThat(directory.path()).isEmptyDirectory();
    start(ShellNode.readyThenWaiting(), ClusterPreparation.NONE).close();
  }

  @Test
  void stoppedClusterStaysAsItWas() throws Exception {
    start(ShellNode.readyThenWaiting(), program("cat")).close();
    ClusterDescription before = directory.read().orElseThrow();

    assertRefused(
        plan("other", false),
        cluster -> {
          // As with `--tls`.
          assertThat(cluster.directory().resolve("tls").toFile().mkdir()).isTrue();
          program("no-such-program").prepare(cluster);
        });

    assertThat(directory.read()).contains(before);
    assertThat(registry.list()).containsExactly(before);
    assertThat(directory.choices()).isEqualTo(new ClusterDirectory.Choices("lines\ncat", false));
    start(ShellNode.readyThenWaiting(), ClusterPreparation.NONE).close();
  }

  /// The earlier start has failed before its node had data.
  @Test
  void restoredDataIsDeleted() throws Exception {
    start(ShellNode.readyThenWaiting(), ClusterPreparation.NONE).close();
    assertThat(directory.ids()).isEmpty();

    assertRefused(
        plan("demo", false),
        cluster -> {
          // As with `--restore`.
          assertThat(directory.data("1").toFile().mkdir()).isTrue();
          program("no-such-program").prepare(cluster);
        });

    assertThat(directory.ids()).isEmpty();
  }

  @Test
  void earlierDataStay() throws Exception {
    start(ShellNode.readyThenWaiting(), ClusterPreparation.NONE).close();
    Path data = Files.createDirectory(directory.data("1"));

    assertRefused(plan("demo", false), program("no-such-program"));

    assertThat(data).isDirectory();
  }

  /// The trial of a program detects only that it is missing.
  @Test
  void programThatNoNodeCanUseIsNotRemembered() throws Exception {
    start(ShellNode.readyThenWaiting(), ClusterPreparation.NONE).close();
    ShellNode broken = new ShellNode("echo 'the program ended'; exit 6");

    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> start(broken, program("exit 1")))
        .withMessageEndingWith("the program ended");

    assertThat(directory.programOptions()).isEmpty();
  }
}
