package io.raftctl.lab.cluster.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription.State;
import io.raftctl.system.process.ProcessIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRegistryTest {
  private static final ProcessIdentity ENDED = new ProcessIdentity(Integer.MAX_VALUE, 0, "");

  @TempDir private Path folder;

  @Test
  void clusterIsFoundByNameAndByDirectory() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "demo", folder.resolve("a"), null, false);
    write(registry, "demo", folder.resolve("b"), null, false);
    assertThat(registry.find("demo")).hasSize(2);
    assertThat(registry.find(folder.resolve("b").toString()))
        .extracting(ClusterDescription::directory)
        .containsExactly(folder.resolve("b"));
    assertThat(registry.find("other")).isEmpty();
  }

  @Test
  void dropsAnEntryWhoseDirectoryIsGone() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "demo", folder.resolve("a"), null, false);
    Files.delete(folder.resolve("a/cluster.json"));
    assertThat(registry.list()).isEmpty();
    try (var entries = Files.list(folder.resolve("state"))) {
      assertThat(entries).isEmpty();
    }
  }

  @Test
  void renamedClusterIsListedOnce() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "foo", folder.resolve("a"), null, false);
    write(registry, "local", folder.resolve("a"), null, false);
    assertThat(registry.list()).extracting(ClusterDescription::name).containsExactly("local");
    assertThat(registry.find("local")).hasSize(1);
    assertThat(registry.find(folder.resolve("a").toString())).hasSize(1);
  }

  @Test
  void clusterWithoutProcessesIsStopped() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "demo", folder.resolve("a"), ENDED, false);
    assertThat(registry.list().getFirst().state()).isEqualTo(State.STOPPED);
  }

  @Test
  void deletesTheTemporaryDirectoryOfAKilledSupervisor() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "demo", folder.resolve("a"), ENDED, true);
    Files.createDirectories(folder.resolve("a/node-1/log"));
    assertThat(registry.list()).isEmpty();
    assertThat(folder.resolve("a")).doesNotExist();
  }

  /// The entry is missing if the killed supervisor had another `XDG_STATE_HOME`, or ran in a
  /// container.
  @Test
  void deletesTemporaryDirectoriesWithoutAnEntry() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    ClusterRegistry lost = new ClusterRegistry(folder.resolve("lost"));
    Path temporary = folder.resolve("tmp");
    ProcessIdentity ourselves = ProcessIdentity.of(ProcessHandle.current());
    write(lost, "dead", temporary.resolve("raftctl-dead-1"), ENDED, true);
    Files.createDirectories(temporary.resolve("raftctl-dead-1/node-1/log"));
    write(lost, "alive", temporary.resolve("raftctl-alive-1"), ourselves, true);
    write(lost, "kept", temporary.resolve("raftctl-kept-1"), ENDED, false);
    write(lost, "other", temporary.resolve("other-1"), ENDED, true);
    Files.createDirectories(temporary.resolve("raftctl-about-to-start-1"));
    Path damaged = Files.createDirectories(temporary.resolve("raftctl-damaged-1"));
    Files.writeString(damaged.resolve("cluster.json"), "{\"name\": \"da");
    Files.createSymbolicLink(
        temporary.resolve("raftctl-link-1"), temporary.resolve("other-1").toAbsolutePath());

    assertThat(registry.deleteAbandoned(temporary)).isEqualTo(1);

    try (var left = Files.list(temporary)) {
      assertThat(left.map(it -> it.getFileName().toString()))
          .containsExactlyInAnyOrder(
              "raftctl-alive-1",
              "raftctl-kept-1",
              "other-1",
              "raftctl-about-to-start-1",
              "raftctl-damaged-1",
              "raftctl-link-1");
    }
    assertThat(temporary.resolve("other-1/cluster.json")).exists();
    assertThat(registry.deleteAbandoned(folder.resolve("nowhere"))).isZero();
  }

  /// The nodes of a detached cluster can be started again after `kill all`.
  @Test
  void detachedClusterIsDeletedOnlyIfItsNodesHaveCrashed() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    Path temporary = folder.resolve("tmp");
    ClusterDirectory directory = new ClusterDirectory(temporary.resolve("raftctl-demo-1"));
    write(registry, "demo", directory.path(), null, true);
    ClusterDescription killed = directory.read().orElseThrow().detachedFromSupervisor();
    directory.write(killed);

    assertThat(registry.list()).containsExactly(killed);
    assertThat(registry.deleteAbandoned(temporary)).isZero();

    NodeDescription node = killed.nodes().getFirst();
    directory.write(killed.withNodes(List.of(node.withProcess(ENDED))));
    assertThat(registry.list()).isEmpty();
    assertThat(directory.path()).doesNotExist();
  }

  @Test
  void oneDamagedClusterDoesNotHideTheOthers() throws Exception {
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    write(registry, "bad", folder.resolve("a"), null, false);
    write(registry, "good", folder.resolve("b"), null, false);
    Files.writeString(folder.resolve("a/cluster.json"), "{\"name\": \"ba");
    assertThat(registry.list()).extracting(ClusterDescription::name).containsExactly("good");
  }

  @Test
  void usesTheXdgStateFolder() {
    assertThat(ClusterRegistry.stateFolder(Map.of("XDG_STATE_HOME", "/s", "HOME", "/h")))
        .isEqualTo(Path.of("/s/raftctl"));
    assertThat(ClusterRegistry.stateFolder(Map.of("HOME", "/h")))
        .isEqualTo(Path.of("/h/.local/state/raftctl"));
  }

  private static void write(
      ClusterRegistry registry,
      String name,
      Path directory,
      @Nullable ProcessIdentity supervisor,
      boolean ephemeral)
      throws Exception {
    Files.createDirectories(directory);
    NodeDescription node =
        new NodeDescription(
            "1",
            "127.0.0.1:7001",
            "127.0.0.1:8001",
            null,
            directory.resolve("node-1"),
            directory.resolve("node-1.log"));
    ClusterDescription cluster =
        new ClusterDescription(
            name,
            name + "-1",
            directory,
            supervisor,
            null,
            false,
            ephemeral,
            1,
            false,
            NodeTimes.UNKNOWN,
            "",
            List.of(node));
    new ClusterDirectory(directory).write(cluster);
    assertThat(new ClusterDirectory(directory).read()).contains(cluster);
    registry.add(name, directory);
  }
}
