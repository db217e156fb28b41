package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A detached cluster can be stopped even if its directory or the registry is lost.
@EndToEnd
class LostClusterEndToEndTest {
  @TempDir private Path folder;
  private RaftctlProcess raftctl;
  private ClusterDescription running;

  @BeforeEach
  void start() throws Exception {
    raftctl = new RaftctlProcess(folder);
    startDetached();
  }

  private void startDetached() throws Exception {
    ProcessRun start = raftctl.run("local-cluster", "--detach", "-n", "1", "--name", "lost");
    start.assertExit(0);
    running = raftctl.description("lost");
  }

  @AfterEach
  void endNodes() {
    running.nodes().stream()
        .flatMap(node -> Stream.ofNullable(node.process()))
        .flatMap(process -> process.running().stream())
        .forEach(ProcessHandle::destroyForcibly);
  }

  /// A node that runs would end by itself, soon after its directory is gone.
  private void pauseNodes() throws Exception {
    for (NodeDescription node : running.nodes()) {
      String pid = String.valueOf(node.process().running().orElseThrow().pid());
      assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor()).isZero();
    }
  }

  private void assertStops(String nameOrDirectory) throws Exception {
    assertThat(raftctl.run("local-cluster", "stop", nameOrDirectory))
        .isEqualTo(new ProcessRun(0, "stopped lost\n", ""));
    RaftctlProcess.awaitNoProcess(running);
  }

  private String list() throws Exception {
    return raftctl.run("local-cluster", "ls").out();
  }

  private void remove(Path tree) throws Exception {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Test
  @LongRun
  void movedDirectoryMayReturn() throws Exception {
    pauseNodes();
    Path place = raftctl.directory("lost");
    Files.move(place, folder.resolve("away"));
    assertThat(list()).contains("lost", folder.resolve("away").toString());
    Files.move(folder.resolve("away"), place);
    assertThat(list()).contains("lost", place.toString());
    assertStops("lost");

    ProcessRun again = raftctl.script("put k v\nget k\n", "local-cluster", "--name", "lost");
    assertThat(again).isEqualTo(new ProcessRun(0, "OK\nv\n", ""));
  }

  @Test
  @LongRun
  void renamedDirectoryKeepsItsData() throws Exception {
    raftctl.script("put k v\n", "local-cluster", "attach").assertExit(0);
    pauseNodes();
    Files.move(raftctl.directory("lost"), raftctl.directory("found"));
    assertStops(raftctl.directory("found").toString());

    ProcessRun again = raftctl.script("get k\n", "local-cluster", "--name", "found");
    assertThat(again).isEqualTo(new ProcessRun(0, "v\n", ""));
    assertThat(raftctl.directory("lost")).doesNotExist();
    raftctl.run("local-cluster", "rm", "found").assertExit(0);
    assertThat(raftctl.directory("found")).doesNotExist();
  }

  @Test
  @LongRun
  void nodesEndWithoutTheirDirectory() throws Exception {
    remove(raftctl.directory("lost"));

    RaftctlProcess.awaitNoProcess(running);
    assertThat(list()).doesNotContain("lost");
  }

  @Test
  @LongRun
  void clusterStopsWithoutItsDirectory() throws Exception {
    pauseNodes();
    remove(raftctl.directory("lost"));
    assertThat(list()).contains("lost", "detached");
    ProcessRun attach = raftctl.run("local-cluster", "attach", "lost");
    attach.assertExit(6);
    assertThat(attach.err()).hasLineCount(1).contains("is gone", "raftctl local-cluster stop lost");
    ProcessRun second = raftctl.script("status\n", "local-cluster", "--name", "lost");
    second.assertExit(2);
    assertThat(second.err())
        .hasLineCount(1)
        .contains("the cluster lost is already running, detached");
    ProcessRun removal = raftctl.run("local-cluster", "rm", "lost");
    removal.assertExit(2);
    assertThat(removal.err()).contains("is still running");
    assertStops("lost");
    assertThat(list()).doesNotContain("lost");
  }

  @Test
  @LongRun
  void renamedClusterStopsByItsNewNameWithoutItsDirectory() throws Exception {
    assertStops("lost");
    Files.move(raftctl.directory("lost"), raftctl.directory("found"));
    raftctl.run("local-cluster", "--detach", "--name", "found").assertExit(0);
    running = raftctl.description("found");
    pauseNodes();
    remove(raftctl.directory("found"));

    assertThat(raftctl.run("local-cluster", "stop", "found"))
        .isEqualTo(new ProcessRun(0, "stopped found\n", ""));
    RaftctlProcess.awaitNoProcess(running);
  }

  @Test
  @LongRun
  void clusterStopsWithoutTheRegistry() throws Exception {
    remove(folder.resolve("state"));
    assertStops("lost");

    startDetached();
    remove(folder.resolve("state"));
    assertStops(raftctl.directory("lost").toString());
    remove(folder.resolve("state"));
    ProcessRun removal = raftctl.run("local-cluster", "rm", "lost");
    removal.assertExit(0);
    assertThat(raftctl.directory("lost")).doesNotExist();

    startDetached();
    pauseNodes();
    remove(folder.resolve("state"));
    remove(raftctl.directory("lost"));
    assertStops(raftctl.directory("lost").toString());
  }
}
