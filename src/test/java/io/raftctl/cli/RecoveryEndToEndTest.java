package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.Condition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Inspects the data directories of a cluster, and creates a new cluster from one of them, as after
/// the loss of the quorum.
///
/// All tests share one running cluster. Each test has a copy of the data directories, as a power
/// failure would leave them.
@EndToEnd
@LongRun
class RecoveryEndToEndTest {
  @TempDir private static Path liveFolder;
  private static List<String> addresses;

  /// Nodes 1 to 3.
  private static NodeProcesses live;

  @TempDir Path folder;
  private NodeProcesses shell;

  @BeforeAll
  static void startThree() throws Exception {
    addresses = FreePorts.addresses(4);
    live = new NodeProcesses(liveFolder, addresses.subList(0, 2));
    String peers = NodeProcesses.peers(addresses.subList(0, 3));
    for (int id = 1; id <= 3; id++) {
      start(live, "old", id, "d/" + id, peers);
    }
    live.awaitLeader();
    for (int i = 1; i <= 5; i++) {
      live.assertOk("OK\n", "put", "k" + i, "v" + i);
    }
    Await.until("all logs are equal", RecoveryEndToEndTest::dumpsAgree);
  }

  @AfterAll
  static void endThree() throws InterruptedException {
    live.killAll();
  }

  @BeforeEach
  void copyDirectories() throws IOException {
    shell = new NodeProcesses(folder, addresses.subList(0, 2));
    try (Stream<Path> files = Files.walk(liveFolder.resolve("d"))) {
      for (Path file : files.toList()) {
        Files.copy(file, folder.resolve(liveFolder.relativize(file)));
      }
    }
  }

  @AfterEach
  void endOthers() throws InterruptedException {
    shell.killAll();
  }

  @Test
  void recoveryKeepsTheDataOfTheSurvivor() throws Exception {
    Files.delete(folder.resolve("d/2/committed")); // As in a directory of release 0.7.0.
    Map<String, String> before = fingerprint("d/2");
    shell.run("log", "verify", "d/1", "d/2", "d/3").assertExit(0);
    ProcessRun dry = shell.run("recover", "--from", "d/2", "--as", "7", "--dry-run");
    dry.assertExit(0);
    assertThat(dry.err()).isEmpty();
    assertThat(dry.out())
        .contains("node 2 of cluster old")
        .contains("committed  at least up to entry ")
        .contains("doubtful   entries ")
        .contains("lost       entries after ");

    ProcessRun done =
        shell.run("recover", "--from", "d/2", "--as", "7", "--data-dir", "n", "--cluster", "new");
    done.assertExit(0);
    assertThat(done.out()).contains("node 7 of cluster new begins in term ");
    assertThat(fingerprint("d/2")).as("the survivor is as it was").isEqualTo(before);

    start("new", 7, "n", "7=" + addresses.get(3));
    String endpoint = addresses.get(3);
    for (int i = 1; i <= 5; i++) {
      assertThat(shell.run("get", "k" + i, "-e", endpoint).out()).isEqualTo("v" + i + "\n");
    }
    assertThat(shell.run("put", "k6", "v6", "-e", endpoint).out()).isEqualTo("OK\n");
    ProcessRun again = shell.run("recover", "--from", "d/2", "--as", "7", "--data-dir", "d/3");
    again.assertExit(6);
    assertThat(again.err()).hasLineCount(1).contains("choose an empty one");
  }

  @Test
  void defaultDirectoryIsThatOfTheNode() throws Exception {
    ProcessRun done = shell.run("recover", "--from", "d/2", "--as", "7", "--cluster", "new");
    done.assertExit(0);
    assertThat(done.out()).contains("--cluster new --id 7 --data-dir raftctl-data/7");
    for (String survivor : List.of("d/2", "raftctl-data/7")) {
      assertThat(shell.run("recover", "--from", survivor, "--as", "7", "--dry-run").exit())
          .as("of %s, while the default directory is in use", survivor)
          .isZero();
    }
    start("new", 7, "raftctl-data/7", "7=" + addresses.get(3));
    shell.assertOk("v5\n", "get", "k5", "-e", addresses.get(3));
  }

  /// Other programs may use a device or a pipe, so a snapshot does not replace it.
  @Test
  void snapshotReplacesOnlyAFile() throws Exception {
    assertThat(
            new ProcessBuilder("mkfifo", liveFolder.resolve("pipe").toString()).start().waitFor())
        .isZero();
    Files.createDirectory(liveFolder.resolve("folder"));
    for (String name : List.of("pipe", "folder")) {
      ProcessRun refused = live.run("snapshot", "save", name);
      refused.assertExit(6);
      assertThat(refused.err()).hasLineCount(1).contains(name + " is not a regular file");
      assertThat(liveFolder.resolve(name))
          .exists()
          .isNot(new Condition<>(Files::isRegularFile, "file"));
      assertThat(liveFolder.resolve(name + ".tmp")).doesNotExist();
    }
    ProcessRun nowhere = live.run("snapshot", "save", "nowhere/x");
    nowhere.assertExit(6);
    assertThat(nowhere.err()).hasLineCount(1).contains("not saved: there is no directory");

    for (int time = 1; time <= 2; time++) {
      assertThat(live.run("snapshot", "save", "x.snap").out()).startsWith("saved x.snap: index ");
    }
    live.run("snapshot", "verify", "x.snap").assertExit(0);
  }

  /// Otherwise the next try with the right file would be refused, because the cluster has data.
  @Test
  void refusedRestoreLeavesNoDirectory() throws Exception {
    Files.writeString(folder.resolve("text"), "not a snapshot");
    ProcessRun refused = shell.run("local-cluster", "--restore", "text", "--name", "copy");
    refused.assertExit(6);
    assertThat(folder.resolve("raftctl-data/copy")).doesNotExist();
  }

  @Test
  void usedDirectoryIsNotRecovered() throws Exception {
    ProcessRun refused = live.run("recover", "--from", "d/2", "--as", "7", "--data-dir", "n");
    refused.assertExit(6);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).hasLineCount(1).contains("in use", "stop that node first");
    assertThat(liveFolder.resolve("n")).doesNotExist();

    ProcessRun verified = live.run("log", "verify", "d/2");
    assertThat(verified.exit()).as(verified.out()).isZero();
    assertThat(verified.err()).isEmpty();
    assertThat(verified.out())
        .contains("d/2 is intact: node 2 of cluster old", "its log may have changed since");
    assertThat(live.run("log", "dump", "d/2").out())
        .startsWith("# a node uses d/2")
        .contains("put k1 v1");
    assertThat(live.run("log", "dump", "d/2", "-o", "json").out())
        .contains(
            "\"kind\":\"command\"", "\"command\":\"put k5 v5\"", "\"position\":\"log-00000001");
  }

  @Test
  void directoriesAndLiveNodesAreCompared() throws Exception {
    String address = addresses.getFirst();
    ProcessRun same = live.run("log", "diff", "d/1", "d/2", "d/3", address, "3");
    assertThat(same.exit()).as(same.out() + same.err()).isZero();
    assertThat(same.out()).startsWith("the same from entry 1 to ");
    assertThat(live.run("log", "verify", address).out()).contains(address + " is intact");
    assertThat(live.run("log", "dump", address, "--from", "3").out())
        .contains("command\t", "put k5 v5");
    // A command that was sent again after an election may be in the log twice.
    assertThat(live.run("log").out().lines().map(line -> line.split("\t")[3]).distinct())
        .containsExactly("put k1 v1", "put k2 v2", "put k3 v3", "put k4 v4", "put k5 v5");

    shell.run("recover", "--from", "d/1", "--as", "7", "--data-dir", "n").assertExit(0);
    String cluster =
        shell.run("recover", "--from", "d/1", "--as", "7", "--dry-run", "-o", "json").out();
    String name = cluster.split("\"cluster\":\"", 2)[1].split("\"", 2)[0];
    start(name, 7, "n", "7=" + addresses.get(3));
    String endpoint = addresses.get(3);
    assertThat(shell.run("put", "k", "other", "-e", endpoint).out()).isEqualTo("OK\n");
    ProcessRun longer = shell.run("log", "diff", "d/1", endpoint);
    longer.assertExit(0);
    assertThat(longer.out()).contains("d/1 ends with entry ", "the longest with ");
  }

  /// Two clusters that were created from one survivor have the same terms and different entries.
  @Test
  void contradictingLogsAreReported() throws Exception {
    for (String name : List.of("left", "right")) {
      shell.run("recover", "--from", "d/1", "--as", "7", "--data-dir", name, "--cluster", name);
      start(name, 7, name, "7=" + addresses.get(3));
      shell.assertOk("OK\n", "put", "k", name, "-e", addresses.get(3));
      shell.killAll();
    }
    ProcessRun diff = shell.run("log", "diff", "left", "right");
    diff.assertExit(1);
    assertThat(diff.out())
        .startsWith("the same from entry 1 to ")
        .contains(" differs\n", "put k left", "put k right");
    assertThat(diff.err()).hasLineCount(1).contains("differs, but must be the same");
    assertThat(shell.run("log", "diff", "left", "right", "-o", "json").out())
        .contains("\"wrong\":true");
  }

  @Test
  void damagedDirectoryIsRefused() throws Exception {
    spoil("d/2", "put k3 v3");

    ProcessRun verified = shell.run("log", "verify", "d/1", "d/2");
    verified.assertExit(1);
    assertThat(verified.out())
        .contains("d/1 is intact", "d/2 is damaged", "log-00000001, byte ", "checksum of entry ");
    assertThat(verified.err()).hasLineCount(1).contains("d/2 is damaged", "let the node run");
    ProcessRun refused = shell.run("recover", "--from", "d/2", "--as", "7", "--data-dir", "n");
    refused.assertExit(6);
    assertThat(refused.err()).hasLineCount(1).contains("checksum of entry ");
    ProcessRun dumped = shell.run("log", "dump", "d/2");
    dumped.assertExit(6);
    assertThat(dumped.out()).contains("\tdamaged\t", "put k2 v2", "put k5 v5");
  }

  /// A cluster of one node has no other copy of a lost entry. So the error says how to continue
  /// without the entry.
  @Test
  void printedCommandRecoversASingleNode() throws Exception {
    shell.killAll();
    shell.run("recover", "--from", "d/1", "--as", "7", "--data-dir", "one", "--cluster", "one");
    spoil("one", "put k5 v5");
    String endpoint = addresses.get(3);
    start("one", 7, "one", "7=" + endpoint);
    Pattern named = Pattern.compile("entry (\\d+) of .* 'raftctl (recover .* --give-up \\1)'");
    Await.until("the log names a command", () -> named.matcher(shell.log("7")).find());
    shell.run("get", "k4", "-e", endpoint, "--timeout", "1s").assertExit(3);
    shell.killAll();

    Matcher message = named.matcher(shell.log("7"));
    assertThat(message.find()).isTrue();
    String command =
        message.group(2).replace("DIR", "one").replace("ID", "8").replace("NEW", "next");
    ProcessRun done = shell.run((command + " --cluster next").split(" "));
    done.assertExit(0);
    start("next", 8, "next", "8=" + endpoint);
    shell.assertOk("v4\n", "get", "k4", "-e", endpoint);
    assertThat(shell.run("get", "k5", "-e", endpoint).exit())
        .as("the entry was dropped")
        .isEqualTo(1);
  }

  /// Options such as `--file` write requests that only a store with revisions understands. The
  /// store has revisions from a configuration of the old cluster on.
  @Test
  void newClustersKeepRequestsThatNeedRevisions() throws Exception {
    String endpoint = addresses.get(3);
    shell.run("recover", "--from", "d/1", "--as", "7", "--data-dir", "one", "--cluster", "one");
    start("one", 7, "one", "7=" + endpoint);
    Files.write(folder.resolve("bytes"), new byte[] {(byte) 0xff, 1});
    shell.assertOk("OK\n", "put", "new/file", "--file", "bytes", "-e", endpoint);
    shell.assertOk("OK\n", "put", "new/txn", "v", "--if-absent", "-e", endpoint);
    shell.assertOk("5\n", "del", "k", "--prefix", "-e", endpoint);
    shell.assertOk("OK\n", "put", "last", "v", "-e", endpoint);
    shell.killAll();

    shell.run("recover", "--from", "one", "--as", "7", "--data-dir", "all", "--cluster", "all");
    spoil("one", "put last v");
    String refusal = shell.run("recover", "--from", "one", "--as", "7", "--dry-run").err();
    String damaged = refusal.split("--give-up ", 2)[1].split(" ", 2)[0];
    shell.run(
        "recover --from one --as 7 --data-dir most --cluster most --give-up %s"
            .formatted(damaged)
            .split(" "));
    assertRequestsAreKept("most");
    assertRequestsAreKept("all");
    shell.run("snapshot", "save", "all.snap", "-e", endpoint).assertExit(0);
    shell.run("snapshot restore all.snap --cluster copy --id 7 --data-dir copy".split(" "));
    assertRequestsAreKept("copy");
  }

  /// Starts the node of a new cluster that has the name of its directory.
  private void assertRequestsAreKept(String cluster) throws Exception {
    String endpoint = addresses.get(3);
    shell.killAll();
    start(cluster, 7, cluster, "7=" + endpoint);
    shell.assertOk(
        "new/file \"\\xff\\x01\"\nnew/txn v\n", "get", "new/", "--prefix", "-e", endpoint);
    shell.assertOk("", "get", "k", "--prefix", "-e", endpoint);
  }

  /// Changes a byte of a command in the log.
  private void spoil(String directory, String command) throws IOException {
    Path segment = folder.resolve(directory).resolve("log-00000001");
    byte[] bytes = Files.readAllBytes(segment);
    int at = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(command);
    bytes[at + command.length() - 1]++;
    Files.write(segment, bytes);
  }

  private static boolean dumpsAgree() throws Exception {
    return live.run("log", "dump", "d/1").out().contains("put k5 v5")
        && live.run("log", "dump", "d/2").out().contains("put k5 v5")
        && live.run("log", "dump", "d/3").out().contains("put k5 v5");
  }

  private void start(String cluster, int id, String data, String peers) throws Exception {
    start(shell, cluster, id, data, peers);
  }

  private static void start(NodeProcesses nodes, String cluster, int id, String data, String peers)
      throws Exception {
    nodes.start(
        String.valueOf(id),
        "--cluster=" + cluster,
        "--id=" + id,
        "--listen=" + addresses.get(Math.min(id, 4) - 1),
        "--http=127.0.0.1:0",
        "--peers=" + peers,
        "--data-dir=" + data);
  }

  /// The files with their sizes, contents and times.
  private Map<String, String> fingerprint(String directory) throws IOException {
    TreeMap<String, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.list(folder.resolve(directory))) {
      for (Path file : files.toList()) {
        FileTime changed = Files.getLastModifiedTime(file);
        int content = Arrays.hashCode(Files.readAllBytes(file));
        all.put(file.getFileName().toString(), changed + " " + Files.size(file) + " " + content);
      }
    }
    return all;
  }
}
