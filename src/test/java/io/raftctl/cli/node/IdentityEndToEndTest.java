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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Real nodes with empty, old, copied and foreign data directories.
@EndToEnd
@LongRun
class IdentityEndToEndTest {
  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;
  private final Process[] nodes = new Process[4];

  @BeforeEach
  void chooseAddresses() throws Exception {
    addresses = FreePorts.addresses(3);
    shell = new NodeProcesses(folder, addresses);
  }

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  private void start(int id, String directory, String... more) throws Exception {
    nodes[id] = shell.startMember(id, addresses, directory, more);
  }

  private void found(String... more) throws Exception {
    for (int id = 1; id <= 3; id++) {
      start(id, "d" + id, more);
    }
    put("first");
  }

  /// Returns when all nodes have the value.
  private void put(String value) throws Exception {
    shell.assertOk("OK\n", "put", "who", value, "--timeout=1m");
    shell.run("wait", "converged", "--timeout=1m").assertExit(0);
  }

  private void kill(int id) throws InterruptedException {
    nodes[id].destroyForcibly().waitFor();
  }

  private void awaitRefusal(int id, String reason) throws Exception {
    Await.until("node " + id + " ends", () -> !nodes[id].isAlive());
    assertThat(nodes[id].exitValue()).isEqualTo(5);
    assertThat(shell.log("" + id).lines().toList().getLast()).contains(reason, "--rejoin");
  }

  private void awaitStatus(int id, String text) {
    Await.until(
        "status says: " + text,
        () -> shell.run("status", "-e", addresses.get(id - 1)).out().contains(text));
  }

  private void awaitRejoin(int id) throws Exception {
    Await.until(
        "node " + id + " votes again",
        () -> {
          String log = shell.log("" + id);
          if (!log.contains("is a voter again")) {
            throw new IllegalStateException("its log is:\n" + log);
          }
          return true;
        });
    shell.run("wait", "converged", "--timeout=1m").assertExit(0);
    Await.until("status has only its table", () -> shell.run("status").out().lines().count() == 5);
  }

  @Test
  void emptyMajorityLeavesTheLastCopyAlone() throws Exception {
    found();
    shell.killAll();
    start(1, "d1");
    start(2, "unmounted2", "--rejoin");
    start(3, "unmounted3");
    awaitRefusal(3, "that its volume is mounted");
    awaitStatus(1, "node 3 has lost its data directory");
    awaitStatus(2, "does not bootstrap a cluster");

    start(3, "d3");
    awaitRejoin(2);
    kill(1);
    shell.assertOk("first\n", "get", "who", "--timeout=1m");
  }

  @Test
  void newClusterWaitsForAllPeersUnlessAMajoritySuffices() throws Exception {
    start(1, "d1");
    start(2, "d2");
    String awaited = "waits for node 3 at " + addresses.get(2);
    awaitStatus(1, awaited);
    Await.until("the log names it too", () -> shell.log("1").contains(awaited));
    ProcessRun put = shell.run("submit", "put who first", "--timeout=2s");
    put.assertExit(3);
    assertThat(put.err()).contains(awaited, "--bootstrap-majority");

    shell.killAll();
    start(1, "d1", "--bootstrap-majority");
    start(2, "d2", "--bootstrap-majority");
    shell.assertOk("OK\n", "put", "who", "first", "--timeout=1m");
  }

  @Test
  void withAuthOnlyTheMembersAddressGetsTheDataOfALostDisk() throws Exception {
    found();
    Address one = Address.parse(addresses.getFirst());
    for (String call :
        List.of(
            "user/add {'name':'root','password':'pw'}",
            "user/grant {'user':'root','role':'root'}",
            "enable {}")) {
      String[] parts = call.replace('\'', '"').split(" ");
      assertThat(Requests.post(one, "/v3/auth/" + parts[0], parts[1]).statusCode()).isEqualTo(200);
    }
    Await.until(
        "all nodes know of Auth",
        () ->
            Files.size(folder.resolve("d1/node-token")) > 0
                && Files.size(folder.resolve("d2/node-token")) > 0);
    kill(3);

    List<String> moved = List.of(addresses.get(0), addresses.get(1), FreePorts.address());
    Process stranger = shell.startMember(3, moved, "stranger", "--rejoin");
    for (String member : List.of("1", "2")) {
      Await.until("it is refused", () -> shell.log(member).contains("has no credential"));
    }
    stranger.destroyForcibly().waitFor();
    assertThat(folder.resolve("stranger/node-token")).doesNotExist();

    start(3, "new3", "--rejoin");
    Await.until("node 3 votes again", () -> shell.log("3").contains("is a voter again"));
  }

  @Test
  void majorityServesEtcdClientsBesideANodeOfAnotherCluster() throws Exception {
    found();
    shell.killAll();
    start(2, "other2", "--bootstrap-majority");
    start(3, "other3", "--bootstrap-majority");
    Address two = Address.parse(addresses.get(1));
    Await.until(
        "two of three take a put",
        () -> Requests.post(two, "/v3/kv/put", "{\"key\":\"YQ==\"}").statusCode() == 200);
    start(1, "d1", "--rejoin");
    for (int id = 1; id <= 3; id++) {
      awaitStatus(id, "different clusters with the same name");
    }
    String row = shell.run("status", "-e", addresses.get(1)).out().lines().toList().get(2);
    assertThat(row).as("other calls are refused too").startsWith("1 ").endsWith(" no");
    assertThat(shell.log("2")).containsOnlyOnce("different clusters");

    kill(2);
    start(2, "d2");
    shell.assertOk("first\n", "get", "who", "-e", addresses.getFirst(), "--timeout=1m");
    assertThat(nodes[3].isAlive()).isTrue();
  }

  @Test
  void copyOfAFollowerIsRefusedAndSetAside() throws Exception {
    String slow = "--election-timeout=3s"; // Only the same leader reveals a rollback.
    found(slow);
    int leader = Integer.parseInt(shell.awaitLeader());
    int follower = leader % 3 + 1;
    shell
        .script("for copy in clone old older; do cp -R d%d $copy; done".formatted(follower))
        .run()
        .assertExit(0);
    put("second");

    String members = shell.run("member", "ls").out();
    List<String> moved = new ArrayList<>(addresses);
    moved.set(follower - 1, FreePorts.address());
    ProcessRun clone =
        shell.run(
            "node",
            "--id=" + follower,
            "--http=127.0.0.1:0",
            "--data-dir=clone",
            "--peers=" + NodeProcesses.peers(moved));
    clone.assertExit(5);
    assertThat(clone.err()).contains("node " + follower + " already runs");
    shell.assertOk(members, "member", "ls");

    kill(follower);
    start(follower, "old", slow);
    awaitRefusal(follower, "was rolled back");
    awaitStatus(leader, "node " + follower + " was rolled back");
    ProcessRun again =
        shell.run(
            "node",
            "--id=" + follower,
            "--http=127.0.0.1:0",
            "--data-dir=old",
            "--peers=" + NodeProcesses.peers(addresses));
    again.assertExit(5);
    assertThat(again.err()).hasLineCount(1).contains("is an old copy");

    start(follower, "older", slow, "--rejoin");
    awaitRejoin(follower);
    assertThat(shell.run("log", "dump", "older/rolled-back-1").out())
        .contains("first")
        .doesNotContain("second");
    assertThat(shell.run("log", "dump", "older").out()).contains("second");

    kill(follower);
    start(follower, "d" + follower, slow);
    awaitRefusal(follower, "has rejoined with a newer data directory");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeBesideARolledBackMajorityEndsAndKeepsItsWrites(boolean hasSnapshot) throws Exception {
    found();
    shell.killAll();
    shell.script("cp -R d1 old1 && cp -R d2 old2").run().assertExit(0);
    found();
    put("kept");
    if (hasSnapshot) {
      shell.run("snapshot", "take", "-e", addresses.get(2)).assertExit(0);
    }
    nodes[3].destroy();
    nodes[3].waitFor();
    shell.killAll();
    start(1, "old1");
    start(2, "old2");
    shell.assertOk("OK\n", "put", "who", "other", "--timeout=1m");

    start(3, "d3");
    awaitRefusal(3, "has diverged from that of the majority");
    awaitStatus(1, "have diverged");
    assertThat(shell.run("explain", "-e", addresses.getFirst()).out())
        .contains("--rejoin", "recover");
    shell.run("log", "diff", "d3", addresses.getFirst()).assertExit(1);
    ProcessRun again =
        shell.run(
            "node",
            "--id=3",
            "--http=127.0.0.1:0",
            "--data-dir=d3",
            "--peers=" + NodeProcesses.peers(addresses));
    again.assertExit(5);
    assertThat(again.err()).hasLineCount(1).contains("has diverged", "only copy");

    start(3, "d3", "--rejoin");
    awaitRejoin(3);
    shell.assertOk("other\n", "get", "who", "-e", addresses.get(2), "--timeout=1m");
    assertThat(shell.run("log", "dump", "d3/rolled-back-1").out()).contains("kept");
  }

  @Test
  void nodesOfDifferentBackupsRefuseEachOther() throws Exception {
    for (int id = 1; id <= 2; id++) {
      shell.startMember(1, addresses.subList(0, 1), "source" + id);
      put("backup " + id);
      shell.run("snapshot", "save", "backup" + id).assertExit(0);
      shell
          .run(
              "snapshot",
              "restore",
              "backup" + id,
              "--cluster=new",
              "--id=" + id,
              "--data-dir=d" + id)
          .assertExit(0);
      shell.killAll();
    }
    start(1, "d1", "--cluster=new");
    start(2, "d2", "--cluster=new");
    awaitStatus(1, "different clusters with the same name");

    kill(2);
    start(2, "empty2", "--cluster=new");
    start(3, "empty3", "--cluster=new");
    shell.assertOk("backup 1\n", "get", "who", "--timeout=1m");
  }
}
