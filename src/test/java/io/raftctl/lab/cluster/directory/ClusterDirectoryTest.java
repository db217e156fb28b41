package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Timeout.ThreadMode.SEPARATE_THREAD;

import io.raftctl.api.ClusterException;
import io.raftctl.lab.cluster.observed.Parallel;
import io.raftctl.system.process.ProcessIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ClusterDirectoryTest {
  @TempDir private Path folder;

  private ClusterDescription description() {
    return new ClusterDescription(
        "demo",
        "demo-1",
        folder,
        null,
        null,
        false,
        false,
        1,
        false,
        NodeTimes.UNKNOWN,
        "",
        List.of());
  }

  /// The first write of `cluster.json` was interrupted by a kill or a power failure.
  @Test
  void interruptedFirstWriteDoesNotPreventAStart() throws Exception {
    ClusterDirectory directory = new ClusterDirectory(folder);
    Files.writeString(folder.resolve("cluster.json.new"), "{\"name\": \"de");

    assertThat(directory.prepare()).as("was missing").isFalse();

    directory.write(description());
    assertThat(directory.read()).contains(description());
    assertThat(folder).isDirectoryNotContaining("glob:**/*.new");
  }

  /// The processes belong to the original. A moved cluster keeps them.
  @Test
  void copyOfARunningClusterIsStopped() throws Exception {
    ProcessIdentity us = ProcessIdentity.of(ProcessHandle.current());
    Path original = Files.createDirectories(folder.resolve("original"));
    ClusterDirectory directory = new ClusterDirectory(original);
    NodeDescription node =
        new NodeDescription("1", "a:1", "a:2", us, directory.data("1"), directory.log("1"));
    directory.write(
        new ClusterDescription(
            "d",
            "d-1",
            original,
            null,
            null,
            true,
            false,
            1,
            false,
            NodeTimes.UNKNOWN,
            "",
            List.of(node)));
    Path copy = Files.createDirectories(folder.resolve("copy"));
    Files.copy(original.resolve("cluster.json"), copy.resolve("cluster.json"));

    assertThat(directory.read()).hasValueSatisfying(it -> assertThat(it.running()).isTrue());
    assertThat(new ClusterDirectory(copy).read())
        .hasValueSatisfying(it -> assertThat(it.running()).isFalse());
    Files.delete(original.resolve("cluster.json"));
    assertThat(new ClusterDirectory(copy).read())
        .hasValueSatisfying(it -> assertThat(it.running()).isTrue());
  }

  @Test
  void failedWriteLeavesNoFile() throws Exception {
    Files.createDirectories(folder.resolve("cluster.json/in-the-way"));
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> new ClusterDirectory(folder).write(description()))
        .withMessageStartingWith("cannot write " + folder.resolve("cluster.json"));
    assertThat(folder).isDirectoryNotContaining("glob:**/*.new");
  }

  /// A release without a sync could leave such a file after a power failure.
  @Test
  void emptyProgramIsNotTheBuiltInStore() throws Exception {
    Path program = Files.createFile(folder.resolve("program"));
    ClusterDirectory directory = new ClusterDirectory(folder);
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(directory::programOptions)
        .withMessage(program + " is corrupt");

    directory.writeProgram("cat", "lines");
    assertThat(directory.programOptions())
        .containsExactly("--exec", "cat", "--exec-protocol", "lines");

    directory.writeStore();
    assertThat(directory.programOptions()).isEmpty();
  }

  /// As when both find that the supervisor of an ephemeral cluster was killed.
  @Test
  void twoProcessesCanDeleteTheSameCluster() throws Exception {
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("demo"));
    Function<ClusterDirectory, Boolean> deletion =
        it -> {
          it.delete();
          return true;
        };
    for (int attempt = 0; attempt < 20; attempt++) {
      for (int i = 0; i < 100; i++) {
        Files.createDirectories(directory.data("1").resolve(i + "/log"));
      }
      assertThat(Parallel.map(List.of(directory, directory), deletion)).containsExactly(true, true);
      assertThat(directory.path()).doesNotExist();
    }
  }

  /// As when Java cannot start another thread for the process of a node.
  @Test
  @Timeout(value = 20, threadMode = SEPARATE_THREAD)
  void errorDuringAChangeReachesTheCaller() {
    Error error = new OutOfMemoryError("unable to create native thread");
    UnaryOperator<ClusterDescription> failing =
        _ -> {
          throw error;
        };
    assertThatThrownBy(() -> new ClusterDirectory(folder).update(failing, null)).hasCause(error);
  }
}
