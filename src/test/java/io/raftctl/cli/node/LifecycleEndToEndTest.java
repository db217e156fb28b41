package io.raftctl.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Address;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real nodes at their start and their end (docs/operate/lifecycle.md).
@EndToEnd
@LongRun
class LifecycleEndToEndTest {
  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;
  private final Process[] nodes = new Process[5];

  @BeforeEach
  void chooseAddresses() throws Exception {
    addresses = FreePorts.addresses(4);
    shell = new NodeProcesses(folder, addresses);
  }

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  /// Node 1 names no peer, and the others join it.
  private void start(int id, String directory, String... more) throws Exception {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--id=" + id,
                "--listen=" + addresses.get(id - 1),
                "--http=127.0.0.1:0",
                "--data-dir=" + directory));
    if (id > 1) {
      options.add("--join=" + addresses.getFirst());
    }
    options.addAll(List.of(more));
    nodes[id] = shell.start("" + id, options.toArray(String[]::new));
  }

  private void grow() throws Exception {
    for (int id = 1; id <= 3; id++) {
      start(id, "d" + id);
      awaitServing(id, id);
    }
    shell.assertOk("OK\n", "put", "who", "first", "--timeout=1m");
    shell.run("wait", "converged", "--timeout=1m").assertExit(0);
  }

  private void awaitServing(int id, int voters) {
    Address address = Address.parse(addresses.get(id - 1));
    Await.until(
        "node " + id + " serves",
        () ->
            Requests.get(address, "/v1/status").body().contains("\"state\":\"serving\"")
                && Requests.get(address, "/v1/members").body().split("voter").length == voters + 1);
  }

  private String awaitExit(int id, int code) throws Exception {
    Await.until("node " + id + " ends", () -> !nodes[id].isAlive());
    assertThat(nodes[id].exitValue()).isEqualTo(code);
    return shell.log("" + id).lines().toList().getLast();
  }

  private void assertHasFirstValue(int id) throws Exception {
    assertThat(Requests.get(Address.parse(addresses.get(id - 1)), "/kv/who").body())
        .isEqualTo("first");
  }

  @Test
  void firstNodeOfAGrownClusterIsRefusedAfterALostDiskAndThenRejoins() throws Exception {
    grow();
    nodes[1].destroyForcibly().waitFor();

    start(1, "empty", "--election-timeout=5s"); // The members call before it could found a cluster.
    assertThat(awaitExit(1, 5)).contains("has lost its data directory", "add --rejoin");

    start(1, "empty", "--rejoin");
    awaitServing(1, 3);
    assertHasFirstValue(1);
  }

  @Test
  void secondClusterEndsAndKeepsItsWritesAside() throws Exception {
    grow();
    shell.killAll();
    start(1, "empty");
    shell.assertOk("OK\n", "put", "who", "second", "--timeout=1m");

    start(2, "d2");
    start(3, "d3");

    assertThat(awaitExit(1, 5)).contains("has bootstrapped a second cluster", "add --rejoin");
    ProcessRun again =
        shell.run(
            "node", "--listen=" + addresses.getFirst(), "--http=127.0.0.1:0", "--data-dir=empty");
    again.assertExit(5);
    assertThat(again.err()).hasLineCount(1).contains("holds a second cluster");
    start(1, "empty", "--rejoin");
    awaitServing(1, 3);
    assertHasFirstValue(1);
    assertThat(shell.run("log", "dump", "empty/rolled-back-1").out()).contains("second");
    shell.run("recover", "--from=empty/rolled-back-1", "--as=1", "--data-dir=saved").assertExit(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"rm -r d1", "rm d1/log-00000001", "mv d1 moved && cp -R moved d1"})
  void nodeEndsIfItsFilesAreDeletedOrReplaced(String mistake) throws Exception {
    start(1, "d1");
    shell.assertOk("OK\n", "put", "who", "first", "--timeout=1m");

    shell.script(mistake).run().assertExit(0);

    assertThat(awaitExit(1, 6)).contains("was deleted or replaced while the node ran");
  }

  @Test
  void loopOfCommandsNoticesNeitherARollingRestartNorANewMember() throws Exception {
    grow();
    AtomicBoolean isOver = new AtomicBoolean();
    FutureTask<Integer> loop =
        new FutureTask<>(() -> {
          int count = 0;
          while (!isOver.get()) {
            shell.assertOk(++count + "\n", "submit", "incr", "count", "--timeout=1m");
          }
          return count;
        });
    Thread.ofPlatform().daemon().start(loop);

    try {
      for (int id = 1; id <= 3; id++) {
        nodes[id].destroy();
        awaitExit(id, 0);
        start(id, "d" + id);
        awaitServing(id, 3);
      }
      start(4, "d4");
      awaitServing(4, 4);
    } finally {
      isOver.set(true);
    }

    shell.assertOk(loop.get() + "\n", "get", "count", "--timeout=1m");
  }
}
