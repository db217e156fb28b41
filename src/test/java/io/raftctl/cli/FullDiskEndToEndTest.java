package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftctl.api.Address;
import io.raftctl.server.Requests;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.EtcdMembers;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.NeedsRoot;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.SmallDisk;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real nodes on a small file system that the test fills.
///
/// The file system has room for three segments of the log. A node creates two of them at its start,
/// and the third one when the first is full.
@EndToEnd
@NeedsRoot
class FullDiskEndToEndTest {
  private static final int MEGABYTES = 56;

  /// Fills the first segment, and some of the second.
  private static final String WRITE_MUCH =
      """
      for i in $(seq 36); do
        printf 'put big%d ' $i; head -c 500000 /dev/zero | tr '\\0' x; echo
      done | "$RAFTCTL" submit -\
      """;

  @TempDir Path folder;
  private SmallDisk disk;
  private NodeProcesses shell;
  private Process full;

  @BeforeEach
  void mount() throws Exception {
    Path mounted = Files.createDirectory(folder.resolve("small"));
    String missing = SmallDisk.missing(mounted);
    assumeTrue(missing.isEmpty(), missing);
    disk = SmallDisk.on(mounted, MEGABYTES);
  }

  @AfterEach
  void removeDisks() throws Exception {
    if (shell != null) {
      shell.killAll();
    }
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  void backupsLeaveFreeSpaceAndGoOn() throws Exception {
    String address = FreePorts.address();
    shell = new NodeProcesses(folder, List.of(address));
    shell.startMember(1, List.of(address), "data");
    shell.script(WRITE_MUCH.replace("36", "16") + " --timeout 1m").run().assertExit(0);
    String backup =
        """
        PATH=${RAFTCTL%/*}:$PATH; mkdir -p small/b
        for old in small/b/*.snap; do mv "$old" "$(echo "$old" | sed s/-2/-1/)" 2>/dev/null; done
        sh "$SCRIPT" small/b >/dev/null; echo $? $(ls small/b | wc -l)
        """;
    Path script = Path.of(System.getProperty("raftctl.basedir"), "dist/systemd/raftctl-backup");
    Order run = shell.script(backup).with("SCRIPT", script.toString());

    // A backup has 8 MB. Four of them leave the space for a fifth one, and 13 MiB.
    for (int hour = 1; hour <= 6; hour++) {
      assertThat(run.with("RAFTCTL_BACKUP_FREE_MIB", "13").run().out())
          .isEqualTo("0 " + Math.min(hour, 4) + "\n");
    }
    assertThat(run.with("RAFTCTL_BACKUP_FREE_MIB", "135").run().out()).matches("[1-9] 1\n");
  }

  @Test
  void singleNodeRefusesOnlyWrites() throws Exception {
    String address = FreePorts.addresses(1).getFirst();
    shell = new NodeProcesses(folder, List.of(address));
    full = shell.startMember(1, List.of(address), "small/1");
    Await.until("node 1 leads", () -> shell.leader().equals("1"));
    shell.assertOk("OK\n", "put", "k", "v");
    disk.fill();
    Await.until(
        "node 1 knows that its disk is full",
        () -> {
          shell
              .script(WRITE_MUCH + " --timeout 5s")
              .run(); // The disk is full before the last command.
          return status().contains("\"diskFull\":true");
        });

    ProcessRun refused = awaitRefusal("put k w --timeout 1s");
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).hasLineCount(1).contains("the disk of node 1, which leads, is full");
    shell.assertOk("v\n", "get", "k");
    assertThat(shell.run("status").out()).contains("disk of 1: it is full");
    shell.run("snapshot", "save", "backup.snap").assertExit(0);
    shell.run("snapshot", "verify", "backup.snap").assertExit(0);
    shell.assertOk("OK\n", "del", "big1");

    disk.makeRoom();
    shell.assertOk("OK\n", "put", "k", "w", "--timeout", "20s");
    shell.assertOk("w\n", "get", "k");
    Await.until("node 1 has room", () -> !status().contains("diskFull"));
    assertThat(full.isAlive()).isTrue();
    assertThat(shell.log("1"))
        .contains("the disk is full: this node takes no commands until there is space")
        .contains("the disk has space again")
        .doesNotContain("Exception", "\tat ");
  }

  @Test
  void leaderHandsOverWithoutRefusingOrLosingAWrite() throws Exception {
    List<String> addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
    full = shell.startMember(1, addresses, "small/1");
    shell.startMember(2, addresses, "2");
    shell.startMember(3, addresses, "3");
    Await.until("somebody leads", () -> !shell.leader().isEmpty());
    transferToNode1();
    disk.fill();

    assertThat(shell.script(WRITE_MUCH + " --timeout 1m").run())
        .isEqualTo(new ProcessRun(0, "OK\n".repeat(36), ""));
    Await.until("another node leads", () -> List.of("2", "3").contains(shell.leader()));
    Await.until("status shows the full disk", () -> status().contains("\"diskFull\":true"));
    shell.assertOk("OK\n", "put", "k", "v");
    assertThat(awaitRefusal("leader transfer 1 --timeout 1s").err())
        .contains("has free disk space");
    assertThat(shell.awaitLeader()).isIn("2", "3");

    // Enough for two segments, these values and the margin for cleaning, but not for a third
    // segment.
    disk.makeRoom();
    disk.growTo(64);
    Await.until("node 1 has room", () -> !status().contains("diskFull"));
    transferToNode1();
    shell.assertOk("v\n", "get", "k");
    for (int i = 1; i <= 36; i++) {
      assertThat(shell.run("get", "big" + i).out()).as("big" + i).hasSize(500_001);
    }
    assertThat(full.isAlive()).isTrue();
  }

  /// There is room for the snapshot, but not for more log. The log that the snapshot replaces frees
  /// enough space to continue.
  @Test
  @Soak
  void nodeInstallsASnapshotOnAFullDisk() throws Exception {
    catchUpOnAFullDisk("del", new ProcessRun(1, "(not found)\n".repeat(170), ""), 4);
  }

  /// Here the value files fill the disk first. They need room for the entries after the snapshot.
  @Test
  void nodeWithLargeValuesInstallsASnapshotOnAFullDisk() throws Exception {
    catchUpOnAFullDisk("put big", new ProcessRun(0, "OK\n".repeat(170), ""), 14);
  }

  private void catchUpOnAFullDisk(String command, ProcessRun replies, int freeMegabytes)
      throws Exception {
    List<String> addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
    String[] steady = {"--snapshot-bytes=4000000", "--election-timeout=2s"};
    full = shell.startMember(1, addresses, "small/1", steady);
    shell.startMember(2, addresses, "2", steady);
    shell.startMember(3, addresses, "3", steady);
    Await.until("somebody leads", () -> !shell.leader().isEmpty());
    disk.fill();
    assertThat(shell.script(overAndOver(command)).run()).isEqualTo(replies);
    Await.until("node 1 knows that its disk is full", () -> status().contains("\"diskFull\":true"));
    for (String other : List.of("2", "3")) {
      // Node 1 needs the entries of this segment, so only a snapshot can bring it up to date.
      Path segment = folder.resolve(other + "/log-00000003");
      Await.until("node " + other + " has deleted segment 3", () -> !Files.exists(segment));
    }

    disk.leave(freeMegabytes);
    Await.until("node 1 has room", () -> !status().contains("diskFull"));
    assertThat(disk.free()).isLessThan(16 << 20); // Too little for a new segment.
    shell.assertOk("OK\n", "put", "k", "v");
    String[] ask = {"get", "k", "--consistency", "stale", "-e", addresses.getFirst()};
    Await.until("node 1 is up to date", () -> shell.run(ask).out().equals("v\n"));
    assertThat(full.isAlive()).isTrue();
  }

  @Test
  void startOnAFullDiskIsRefused() throws Exception {
    disk.fill();
    String address = FreePorts.addresses(1).getFirst();
    shell = new NodeProcesses(folder, List.of(address));
    ProcessRun run =
        shell.run(
            "node",
            "--id=1",
            "--listen=" + address,
            "--peers=1=" + address,
            "--http=127.0.0.1:0",
            "--data-dir=small/1");
    run.assertExit(6);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).hasLineCount(1).contains("No space left on device; make room");
  }

  @Test
  void etcdMemberWarnsThatItsQuotaDoesNotFit() throws Exception {
    try (EtcdMembers members = new EtcdMembers(folder, "http")) {
      members.data = "small/data";
      members.launch(1);
      members.awaitLog(1, "MiB does not fit on this disk of ");
    }
  }

  @Test
  void fullEtcdFollowerIsNotReadyAndRaisesTheAlarm() throws Exception {
    try (EtcdMembers members = new EtcdMembers(folder, "http")) {
      members.launch(2);
      members.launch(3);
      members.data = "small/data";
      members.start(1);
      shell = new NodeProcesses(folder, List.of(members.client(2), members.client(3)));
      disk.fill();
      shell.script(overAndOver("put big")).run().assertExit(0);

      Address follower = Address.parse(members.client(1));
      assertThat(Requests.get(follower, "/readyz").statusCode()).isEqualTo(503);
      Await.until(
          "a member with free space is unhealthy too",
          () -> members.tryCtl(members.client(2), "endpoint health").err().contains("NOSPACE"));
      shell.assertOk("OK\n", "put", "k", "v");
    }
  }

  /// Fills several segments with one command that ends in a long word, and leaves a small state.
  private static String overAndOver(String command) {
    return """
    for i in $(seq 170); do
      printf '%s '; head -c 500000 /dev/zero | tr '\\0' x; echo
    done | "$RAFTCTL" submit - --timeout 1m\
    """
        .formatted(command);
  }

  /// Repeats the command until it is refused. A new leader does not know which disks are full until
  /// the nodes have answered it. Before that, or if an answer is late, the outcome is unknown.
  private ProcessRun awaitRefusal(String command) {
    AtomicReference<ProcessRun> last = new AtomicReference<>();
    Await.until(
        command + " is refused",
        () -> {
          last.set(shell.run(command.split(" ")));
          return last.get().exit() == 3;
        });
    return last.get();
  }

  /// On a busy machine, an election can begin before the end of a transfer.
  private void transferToNode1() {
    Await.until("node 1 leads", () -> shell.run("leader", "transfer", "1").exit() == 0);
  }

  private String status() throws Exception {
    return shell.run("status", "-o", "json").out();
  }
}
