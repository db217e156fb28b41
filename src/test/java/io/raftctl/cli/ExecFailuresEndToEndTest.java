package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A bank of a few lines, with the mistakes that the file `mistakes.ID` names.
@EndToEnd
@LongRun
class ExecFailuresEndToEndTest {
  private static final String BANK =
      """
      import json, os, sys, time
      mistakes = open("mistakes." + os.environ["RAFTCTL_NODE"]).read()
      if "start" in mistakes: sys.exit(1)
      balance, secret = 0, 0
      for line in sys.stdin:
          message = json.loads(line)
          kind, command = message["type"], message.get("command")
          if kind in mistakes: sys.exit(3)
          if kind == "snapshot" and "slow" in mistakes: time.sleep(6)
          if kind == "apply" and ("limit" not in mistakes or int(command) <= 100):
              balance += int(command)
              secret = os.getpid() if "random" in mistakes else 0
          if kind == "restore": balance, secret = json.loads(message["state"])
          reply = command if kind == "query" and "echo" in mistakes else str(balance)
          answer = {"version": 1, "queries": True, "snapshots": True, "reply": reply}
          print(json.dumps({**answer, "state": json.dumps([balance, secret])}), flush=True)
      """;

  @TempDir private Path folder;

  private List<String> addresses;
  private NodeProcesses shell;
  private final List<Process> nodes = new ArrayList<>();

  private void startCluster(int members, String mistakes) throws Exception {
    Files.writeString(folder.resolve("bank.py"), BANK);
    addresses = FreePorts.addresses(members);
    shell = new NodeProcesses(folder, addresses);
    for (int id = 1; id <= members; id++) {
      nodes.add(start(id, mistakes));
    }
    shell.assertOk("500\n", "submit", "500", "--timeout=30s");
  }

  private Process start(int id, String mistakes) throws Exception {
    Files.writeString(folder.resolve("mistakes." + id), mistakes);
    return shell.startMember(
        id, addresses, "d" + id, "--exec=python3 bank.py", "--exec-protocol=jsonl");
  }

  @AfterEach
  void stop() throws InterruptedException {
    shell.killAll();
  }

  private void awaitFinding(String text) {
    Await.until("explain says " + text, () -> shell.run("explain", "--check").out().contains(text));
  }

  @Test
  void failedSnapshotAndQueryLeaveTheCommandsWorking() throws Exception {
    startCluster(1, "snapshot query");

    ProcessRun backup = shell.run("snapshot", "save", "backup.snap", "--timeout=30s");
    ProcessRun read = shell.run("get", "balance", "--timeout=30s");

    assertThat(backup.err()).contains("cannot take a snapshot", "exit code 3, at a snapshot");
    assertThat(read.err()).contains("the program has failed at this query");
    assertThat(List.of(backup.exit(), read.exit())).containsOnly(5);
    shell.assertOk("501\n", "submit", "1", "--timeout=30s");
    awaitFinding("snapshots-fail: Node 1");
  }

  @Test
  void snapshotTakeWaitsLongerThanOtherCommands() throws Exception {
    startCluster(1, "slow");

    assertThat(shell.run("snapshot", "take").out()).startsWith("node 1 has a snapshot at index ");
  }

  @Test
  void leaderWhoseProgramCannotStartHandsOverAndIsNotReady() throws Exception {
    startCluster(3, "");
    String leader = shell.awaitLeader();
    Files.writeString(folder.resolve("mistakes." + leader), "start");

    nodes.get(Integer.parseInt(leader) - 1).descendants().forEach(ProcessHandle::destroyForcibly);

    shell.assertOk("501\n", "submit", "1", "--timeout=60s");
    assertThat(shell.awaitLeader()).isNotEqualTo(leader);
    String http =
        Files.readString(folder.resolve(leader + ".ready")).replaceAll("(?s).*http |,.*", "");
    assertThat(shell.script("curl -s -w %{http_code} " + http + "/readyz").run().out())
        .contains("unable to run its --exec program")
        .endsWith("503");
  }

  @Test
  void newVersionGetsNoOldCommandAfterAStop() throws Exception {
    startCluster(1, "");
    nodes.getFirst().destroy();
    nodes.getFirst().waitFor();

    start(1, "limit");

    shell.assertOk("500\n", "get", "balance", "--timeout=30s");
  }

  @Test
  void newVersionGetsNoOldCommandAfterATakenSnapshotEvenOnANewMember() throws Exception {
    startCluster(1, "");
    assertThat(shell.run("snapshot", "take").out()).startsWith("node 1 has a snapshot at index ");
    nodes.getFirst().destroyForcibly().waitFor();

    start(1, "limit");
    shell.assertOk("500\n", "get", "balance", "--timeout=30s");

    String address = FreePorts.address();
    Files.writeString(folder.resolve("mistakes.2"), "limit");
    shell.start(
        "2",
        "--id=2",
        "--listen=" + address,
        "--http=127.0.0.1:0",
        "--join=" + addresses.getFirst(),
        "--data-dir=d2",
        "--exec=python3 bank.py",
        "--exec-protocol=jsonl");
    Await.until("node 2 leads", () -> shell.run("leader", "transfer", "2").exit() == 0);
    shell.assertOk("501\n", "submit", "1", "--timeout=30s", "-e", address);
  }

  @Test
  void statesThatDifferAreAFindingAlthoughAllRepliesAgree() throws Exception {
    startCluster(2, "random");

    awaitFinding("program-diverges: Node ");

    ProcessRun check = shell.run("explain", "--check");
    check.assertExit(1);
    assertThat(check.out()).containsPattern("its snapshot after entry \\d+ differs from that of");
  }

  @Test
  void withClusterFindsTheProgramInTheCurrentFolder() throws Exception {
    shell = new NodeProcesses(folder, List.of(FreePorts.address()));
    Files.writeString(folder.resolve("bank.py"), BANK);
    Files.writeString(folder.resolve("mistakes.1"), "echo");

    ProcessRun run =
        shell
            .script(
                """
                "$RAFTCTL" with-cluster -n 1 --exec 'python3 bank.py' --exec-protocol jsonl \\
                  -- "$RAFTCTL" get 'two words'
                """)
            .run();

    assertThat(run.out()).as(run.err()).isEqualTo("get \"two words\"\n");
  }
}
