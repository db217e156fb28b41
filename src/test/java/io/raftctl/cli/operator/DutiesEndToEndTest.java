package io.raftctl.cli.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Incidents on real nodes, and the findings that show them.
@EndToEnd
@LongRun
class DutiesEndToEndTest {
  @TempDir private Path folder;

  private List<String> addresses;
  private NodeProcesses shell;
  private final List<Process> nodes = new ArrayList<>();

  private void prepare(int count) throws Exception {
    addresses = FreePorts.addresses(count);
    shell = new NodeProcesses(folder, addresses);
  }

  private void start(int count) throws Exception {
    prepare(count);
    for (int id = 1; id <= count; id++) {
      nodes.add(shell.startMember(id, addresses, "d" + id));
    }
    shell.assertOk("OK\n", "put", "a", "1", "--timeout=30s");
    Await.until("node 1 leads", () -> shell.run("leader", "transfer", "1").exit() == 0);
  }

  @AfterEach
  void stop() throws InterruptedException {
    shell.killAll();
  }

  /// The output of `explain --check` once it has this text.
  private String awaitCheck(String text, String... options) {
    List<String> words = new ArrayList<>(List.of("explain", "--check", "-e", addresses.getFirst()));
    words.addAll(List.of(options));
    String[] said = {""};
    Await.until(
        "explain says " + text,
        () -> {
          said[0] = shell.run(words.toArray(String[]::new)).out();
          return said[0].contains(text);
        });
    return said[0];
  }

  @Test
  void failingSnapshotsShowTheErrorOfTheSystemUntilOneSucceeds() throws Exception {
    start(1);
    Path obstacle = Files.createDirectories(folder.resolve("d1/snapshot.tmp/inside"));

    ProcessRun taken = shell.run("snapshot", "take");

    assertThat(taken.err()).contains("cannot take a snapshot", "snapshot.tmp");
    assertThat(awaitCheck("snapshots-fail: Node 1")).contains("writes work", "snapshot.tmp");
    Files.delete(obstacle);
    Files.delete(obstacle.getParent());
    Await.until("the node has tried again", () -> shell.run("explain", "--check").exit() == 0);
  }

  @Test
  void clientsCannotTakeAllFileDescriptors() throws Exception {
    start(1);
    shell.script("prlimit --nofile=200:200 --pid " + nodes.getFirst().pid()).run().assertExit(0);
    int port = Integer.parseInt(addresses.getFirst().replaceAll(".*:", ""));
    List<Socket> clients = new ArrayList<>();
    try {
      for (int count = 0; count < 400; count++) {
        clients.add(new Socket());
        clients.getLast().connect(new InetSocketAddress("127.0.0.1", port));
      }

      assertThat(awaitCheck("connection-limit: Node 1")).contains("may open 200 files");
      shell.run("snapshot", "take").assertExit(0);
      shell.assertOk("OK\n", "put", "a", "2", "--timeout=30s");
    } finally {
      for (Socket client : clients) {
        client.close();
      }
    }
  }

  @Test
  void nodeKeepsWorkingWhileNothingReadsItsLog() throws Exception {
    prepare(1);
    String script =
        """
        mkfifo log
        exec "$RAFTCTL" node --id=1 --listen="$ADDRESS" --http=127.0.0.1:0 --ready-file=1.ready \\
          --log-level=debug 2<>log
        """;
    shell.start("1", shell.script(script).with("ADDRESS", addresses.getFirst()));

    shell.submit("incr n\n".repeat(3_000)).assertExit(0);

    assertThat(awaitCheck("blocked-output: Node 1")).contains("writes work");
    shell.assertOk("3000\n", "get", "n");
  }

  @Test
  void followerThatCrashesAgainAndAgainShowsWhileItRuns() throws Exception {
    start(3);
    for (int crash = 0; crash < 3; crash++) {
      awaitCheck("1 more node can fail");
      nodes.get(2).destroyForcibly().waitFor();
      awaitCheck("unreachable: ");
      nodes.set(2, shell.startMember(3, addresses, "d3"));
    }

    awaitCheck("frequent-restarts: Node 3 has restarted 3 times");
  }

  @Test
  void processThatDoesNotRunIsNoSlowDisk() throws Exception {
    start(1);
    String pid = String.valueOf(nodes.getFirst().pid());
    Process throttle =
        shell
            .script("while kill -STOP $NODE; do sleep 1.5; kill -CONT $NODE; sleep 0.2; done")
            .with("NODE", pid)
            .start(folder.resolve("throttle.out"), folder.resolve("throttle.err"));
    try {
      var _ = shell.submit("incr n\n".repeat(20_000));

      assertThat(awaitCheck("not-running: Node 1 did not run")).doesNotContain("slow-disk");
    } finally {
      throttle.destroyForcibly().waitFor();
    }
  }

  @Test
  void nodeKeepsItsCertificateIfItGetsThatOfAnotherNode() throws Exception {
    Process second = startWithCertificates();
    for (String suffix : List.of(".crt", ".key")) {
      Files.copy(
          folder.resolve("certs/1" + suffix),
          folder.resolve("certs/2" + suffix),
          StandardCopyOption.REPLACE_EXISTING);
    }

    awaitCheck("it is that of node 1", tls("admin"));
    // On a busy machine there may be an election at any time.
    assertThat(awaitCheck("writes work", tls("admin")))
        .contains("wrong-certificate: Node 2", "it is that of node 1");

    second.destroyForcibly().waitFor();
    shell.startMember(2, addresses, "d2", tls("2"));
    assertThat(awaitCheck("Give node 2 its own certificate", tls("admin")))
        .doesNotContain("--rejoin");
  }

  /// Returns node 2.
  private Process startWithCertificates() throws Exception {
    prepare(2);
    shell.run("cert", "init").assertExit(0);
    shell.run("cert", "issue", "1", "2", "--host=127.0.0.1").assertExit(0);
    shell.run("cert", "issue", "--client", "admin", "--role=write,operate").assertExit(0);
    shell.startMember(1, addresses, "d1", tls("1"));
    Process second = shell.startMember(2, addresses, "d2", tls("2"));
    awaitCheck("writes work", tls("admin"));
    return second;
  }

  private static String[] tls(String name) {
    return new String[] {
      "--tls-ca=certs/ca.crt",
      "--tls-cert=certs/" + name + ".crt",
      "--tls-key=certs/" + name + ".key"
    };
  }
}
