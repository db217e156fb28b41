package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One of three real nodes has started from a leader's snapshot. The file of this snapshot is
/// damaged while the node is down.
@EndToEnd
class LostSnapshotEndToEndTest {
  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  @Test
  @LongRun
  void lostSnapshotComesFromAPeer() throws Exception {
    List<String> ports = FreePorts.addresses(4);
    addresses = ports.subList(0, 3);
    shell = new NodeProcesses(folder, addresses);
    start(1, "--snapshot-bytes=1KiB");
    start(2, "--snapshot-bytes=1KiB");
    Await.until("a leader", () -> !shell.leader().isEmpty());
    for (int i = 1; i <= 12; i++) {
      shell.assertOk("OK\n", "put", "k" + i, "x".repeat(300));
    }
    Process third = start(3, "--snapshot-bytes=1MiB");
    Await.until("node 3 has applied all commands", () -> readsLocally("k12"));
    third.destroyForcibly().waitFor();
    Path snapshot = onlySnapshot();
    byte[] bytes = Files.readAllBytes(snapshot);
    bytes[bytes.length / 2] ^= 1;
    Files.write(snapshot, bytes);
    assertRecoveryIsRefused();

    shell.killAll();
    // The node also has a new address, which the others learn only from the node itself.
    addresses = List.of(ports.get(0), ports.get(1), ports.get(3));
    start(3, "--snapshot-bytes=1MiB");
    assertThat(shell.log("3"))
        .containsPattern(
            "the snapshot up to entry \\d+ of term \\d+ is lost on this disk; asking 1, 2");
    ProcessRun stale =
        shell.run("get", "k1", "--consistency=stale", "--timeout=1s", "-e", addresses.get(2));
    stale.assertExit(3);
    assertThat(stale.out()).isEmpty();
    assertThat(shell.run("status", "-e", addresses.get(2)).out()).contains("is lost on this disk");
    assertThat(onlySnapshot()).hasBinaryContent(bytes);

    List<String> moved = addresses;
    addresses = ports.subList(0, 3);
    start(1, "--snapshot-bytes=1KiB");
    Process second = start(2, "--snapshot-bytes=1KiB");
    addresses = moved;
    Await.until(
        "node 3 has another snapshot",
        () -> shell.log("3").contains("received a snapshot from a peer in place of the lost one"));
    Await.until("nothing is lost", () -> !shell.run("status").out().contains("is lost on"));
    second.destroyForcibly().waitFor(); // Now nothing commits without node 3.
    Await.until("a leader", () -> !shell.leader().isEmpty());
    shell.assertOk("OK\n", "put", "k13", "v13");
    Await.until("node 3 has applied all commands", () -> readsLocally("k13"));
    shell.assertOk("x".repeat(300) + "\n", "get", "k1", "-e", addresses.get(2));

    shell.killAll();
    ProcessRun verified = shell.run("log", "verify", "d/1", "d/2", "d/3");
    assertThat(verified.exit()).as(verified.out()).isZero();
  }

  /// `log verify` and `recover` report that the entries before the log are lost.
  private void assertRecoveryIsRefused() throws Exception {
    ProcessRun verified = shell.run("log", "verify", "d/3");
    verified.assertExit(1);
    assertThat(verified.out())
        .containsPattern("the log begins after entry \\d+, and no intact snapshot has the earlier");
    ProcessRun recovered = shell.run("recover", "--from=d/3", "--as=9", "--dry-run");
    recovered.assertExit(6);
    assertThat(recovered.err())
        .containsPattern("the log begins after entry \\d+, and no intact snapshot has the earlier");
  }

  private boolean readsLocally(String key) throws Exception {
    String third = addresses.get(2);
    return shell.run("get", key, "--consistency", "stale", "-e", third).exit() == 0;
  }

  private Path onlySnapshot() throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve("d/3"))) {
      List<Path> snapshots =
          files.filter(file -> file.getFileName().toString().startsWith("snapshot-")).toList();
      assertThat(snapshots).hasSize(1);
      return snapshots.getFirst();
    }
  }

  private Process start(int id, String option) throws Exception {
    return shell.startMember(id, addresses, "d/" + id, option, "--bootstrap-majority");
  }
}
