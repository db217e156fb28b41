package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that do not belong to a cluster do not disturb it.
@EndToEnd
class ImpostorEndToEndTest {
  @TempDir Path folder;

  private NodeProcesses shell;
  private List<String> addresses;

  @AfterEach
  void endAll() throws InterruptedException {
    shell.killAll();
  }

  @Test
  @LongRun
  void leaderSurvivesAnEmptyNodeWithItsId() throws Exception {
    begin();
    for (int id = 1; id <= 3; id++) {
      start(id, "--election-timeout=3s"); // So that a slow machine causes no election.
    }
    Await.until("a leader", () -> !shell.leader().isEmpty());
    shell.assertOk("OK\n", "put", "a", "1");
    String leader = shell.awaitLeader();
    final String members = shell.run("member", "ls").out();
    final String term = term();

    ProcessRun impostor =
        shell.run(
            "node",
            "--id=" + leader,
            "--listen=" + addresses.get(3),
            "--http=127.0.0.1:0",
            "--data-dir=d/impostor",
            "--join=" + String.join(",", addresses.subList(0, 3)));
    impostor.assertExit(5);
    assertThat(impostor.err()).contains("has lost its data directory");
    for (String member : List.of("1", "2", "3")) {
      assertThat(shell.log(member)).doesNotContain("denied");
    }
    assertThat(shell.run("member", "ls").out()).isEqualTo(members);
    shell.assertOk("1\n", "get", "a");
    assertThat(shell.leader()).isEqualTo(leader);
    assertThat(term()).isEqualTo(term);
  }

  /// A node of another cluster listens at the address of a dead member.
  @Test
  @LongRun
  void movedMemberContinuesIfAnotherNodeAnswers() throws Exception {
    begin();
    for (int id = 1; id <= 3; id++) {
      start(id);
    }
    Await.until("a leader", () -> !shell.leader().isEmpty());
    shell.assertOk("OK\n", "put", "a", "1");
    // The first change of the members writes the addresses into the log.
    shell.run("member", "add", "9=127.0.0.1:1").assertExit(0);
    shell.killAll();

    shell.start(
        "stranger",
        "--id=7",
        "--cluster=other",
        "--listen=" + addresses.get(1),
        "--http=127.0.0.1:0",
        "--peers=7=" + addresses.get(1),
        "--data-dir=d/stranger");
    List<String> before = addresses;
    start(3);
    addresses = List.of(before.get(3), before.get(1), before.get(2), before.get(0));
    Process moved = start(1);
    String own = addresses.getFirst();
    Await.until(
        "node 1 is listed at its new address",
        () -> shell.run("member", "ls", "-e", own).out().contains(own));
    assertThat(moved.isAlive()).isTrue();
    shell.assertOk("1\n", "get", "a", "-e", own);
  }

  private void begin() throws Exception {
    addresses = FreePorts.addresses(4);
    shell = new NodeProcesses(folder, addresses);
  }

  private String term() throws Exception {
    return shell.run("status").out().lines().findFirst().orElseThrow();
  }

  private Process start(int id, String... more) throws Exception {
    return shell.startMember(id, addresses.subList(0, 3), "d/" + id, more);
  }
}
