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
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs a few lines of shell as a replicated state machine. The sum that they compute survives the
/// end of the program and of the leader.
@EndToEnd
class ExecEndToEndTest {
  /// Adds up the numbers that it reads. The reply to `who` differs between nodes; `complain` writes
  /// to standard error.
  private static final String SUM =
      """
      echo $$ > pid.$RAFTCTL_NODE; n=0
      while IFS= read -r line; do
        case $line in
          who) echo "I am $RAFTCTL_NODE";;
          complain) echo "out of paper" >&2; echo done;;
          *) n=$((n + line)); echo $n;;
        esac
      done
      """;

  @TempDir Path folder;
  private List<String> addresses;
  private NodeProcesses shell;
  private final List<Process> nodes = new ArrayList<>();

  private void startCluster(int count) throws Exception {
    addresses = FreePorts.addresses(count);
    shell = new NodeProcesses(folder, addresses);
    for (int id = 1; id <= count; id++) {
      nodes.add(start(id));
    }
    Await.until("somebody leads", () -> !shell.leader().isEmpty());
  }

  @AfterEach
  void endAll() throws Exception {
    shell.killAll();
  }

  @Test
  @LongRun
  void stateSurvivesTheProgramAndTheLeader() throws Exception {
    startCluster(3);
    shell.assertOk("5\n", "submit", "5");
    String leader = shell.awaitLeader();
    long program = program(leader);
    NodeProcesses.signal(program, "KILL");
    shell.assertOk("12\n", "submit", "7");
    assertThat(program(leader)).isNotEqualTo(program);
    assertThat(shell.log(leader)).contains("the program failed: it ended");

    nodes.get(Integer.parseInt(leader) - 1).destroyForcibly().waitFor();
    shell.assertOk("20\n", "submit", "8", "--timeout", "30s");
    Await.until("the program ends with its node", () -> !alive(program(leader)));
    nodes.set(Integer.parseInt(leader) - 1, start(Integer.parseInt(leader)));
    // As the leader, the restarted node replies with the sum of its own program.
    Await.until(
        "node " + leader + " leads again",
        () -> shell.run("leader", "transfer", leader).exit() == 0);
    shell.assertOk("21\n", "submit", "1");
    assertThat(status()).doesNotContain("differ");
  }

  @Test
  @LongRun
  void hangingProgramDelaysOnlyCommands() throws Exception {
    startCluster(3);
    shell.assertOk("5\n", "submit", "5");
    String leader = shell.awaitLeader();
    String term = term();
    NodeProcesses.signal(program(leader), "STOP");
    try {
      ProcessRun run = shell.run("submit", "7", "--timeout", "1s");
      run.assertExit(4);
      String expected = "no reply to entry " + indexOf("7");
      Await.until("status shows the failure", () -> status().contains(expected + " for"));
      Await.until("the log shows the failure", () -> shell.log(leader).contains(expected));
      assertThat(shell.leader()).isEqualTo(leader);
      assertThat(term()).isEqualTo(term);
    } finally {
      NodeProcesses.signal(program(leader), "CONT");
    }
    shell.assertOk("13\n", "submit", "1");
    Await.until(
        "the program answers again", () -> shell.log(leader).contains("the program answers again"));
    assertThat(term()).isEqualTo(term);
  }

  @Test
  @LongRun
  void differentRepliesAreReported() throws Exception {
    startCluster(2);
    shell.assertOk("5\n", "submit", "5");
    String leader = shell.awaitLeader();
    shell.assertOk("I am " + leader + "\n", "submit", "who");
    String other = leader.equals("1") ? "2" : "1";
    String expected =
        "replies differ: for entry %s, node %s replied 'I am %s' and node %s 'I am %s'"
            .formatted(indexOf("who"), other, other, leader, leader);
    Await.until("status names them", () -> status().contains(expected));
    assertThat(shell.log(other)).contains(expected);
    Await.until(
        "explain names the entry, but not the replies",
        () -> shell.run("explain", "--check").out().contains("program-diverges: Node " + other));
    assertThat(shell.run("explain", "--check", "-o", "json").out()).doesNotContain("I am");
    shell.assertOk("6\n", "submit", "1");
  }

  @Test
  @LongRun
  void unsupportedRequestsAreRefused() throws Exception {
    startCluster(1);
    ProcessRun read = shell.run("get", "x");
    read.assertExit(2);
    assertThat(read.err()).hasLineCount(1).contains("does not support reads; submit it as");
    assertThat(read.out()).isEmpty();

    shell.assertOk("done\n", "submit", "complain");
    Await.until(
        "it is in the log", () -> shell.log(shell.leader()).contains("program: out of paper"));
    ProcessRun save = shell.run("snapshot", "save", "x.snap");
    assertThat(save.exit()).isNotZero();
    assertThat(save.err()).hasLineCount(1).contains("no snapshot");
  }

  private long program(String node) throws IOException {
    return Long.parseLong(Files.readString(folder.resolve("pid." + node)).strip());
  }

  private static boolean alive(long pid) {
    return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  /// The index of a command in the log. Configuration entries lie between the commands.
  private String indexOf(String command) throws Exception {
    Matcher found =
        Pattern.compile("\"index\":(\\d+)[^\\n]*\"command\":\"" + command + "\"")
            .matcher(shell.run("log", "-o", "json").out());
    assertThat(found.find()).isTrue();
    return found.group(1);
  }

  private String status() throws Exception {
    return shell.run("status", "-o", "json").out();
  }

  private String term() throws Exception {
    return shell.run("status").out().lines().findFirst().orElse("").split("term ", 2)[1];
  }

  private Process start(int id) throws Exception {
    return shell.startMember(id, addresses, "" + id, "--election-timeout=2s", "--exec=" + SUM);
  }
}
