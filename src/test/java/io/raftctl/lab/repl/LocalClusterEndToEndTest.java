package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Scripts over real clusters: real processes, sockets and disks.
@EndToEnd
class LocalClusterEndToEndTest {
  @TempDir private Path folder;
  private RaftctlProcess raftctl;

  @BeforeEach
  void install() {
    raftctl = new RaftctlProcess(folder);
  }

  @AfterEach
  void stopClusters() throws Exception {
    if (Files.exists(folder.resolve("raftctl-data/apart"))) {
      raftctl.run("local-cluster", "stop", "apart");
    }
  }

  @Test
  @LongRun
  void dataSurvivesKillsAndTheNextStart() throws Exception {
    ProcessRun story =
        raftctl.script(
            """
            # Acknowledged writes survive.
            put greeting 'hello world'
            kill leader
            wait leader
            get greeting
            start all
            wait converged
            kill all
            start all
            wait leader
            get greeting
            exit
            """,
            "local-cluster");
    assertThat(story.err()).isEmpty();
    story.assertExit(0);
    assertThat(story.out().lines().filter("hello world"::equals)).hasSize(2);
    assertThat(story.out()).contains("killed ", "started ", "converged at index ");
    assertThat(raftctl.description("local").nodes()).noneMatch(NodeDescription::running);

    ProcessRun later = raftctl.script("get greeting", "local-cluster");
    assertThat(later).isEqualTo(new ProcessRun(0, "hello world\n", ""));
  }

  /// Node 4 is added, and the founders are restarted. All of them must take each other's messages.
  @Test
  @LongRun
  void leaderOfThePaperStaysWhenItIsCutOffAndRefusesLeaseReads() throws Exception {
    ProcessRun run =
        raftctl.script(
            """
            add-node
            restart 1
            wait converged
            leader transfer 1
            block 1
            wait leader
            status
            at 1 get k --consistency lease
            expect exit 5
            expect 'this cluster runs with --paper, so it has no lease reads'
            """,
            "local-cluster",
            "--paper",
            "--ephemeral");

    run.assertExit(0);
    assertThat(run.out())
        .containsPattern("(?m)^1 .* leader ")
        .containsPattern("(?m)^[234] .* leader ");
  }

  /// No command is running when the faults end. All commands are processes of their own, because
  /// TLS is a setting of a whole process.
  @Test
  @LongRun
  void timedFaultsOfADetachedClusterEndByThemselvesOrWithIt() throws Exception {
    raftctl
        .order("local-cluster", "--detach", "--tls", "-n", "2", "--name", "apart")
        .run()
        .assertExit(0);
    raftctl.order("kill", "1", "--for", "100ms").run().assertExit(0);
    raftctl
        .script("pause 2 --for 100ms\npartition 1 --for 100ms", "local-cluster", "attach")
        .assertExit(0);
    raftctl.script("wait leader 1m\nput k v --timeout 1m", "local-cluster", "attach").assertExit(0);

    raftctl.order("kill", "all", "--for", "1h").run().assertExit(0);
    ClusterDescription broken = raftctl.description("apart");
    raftctl.order("local-cluster", "stop").run().assertExit(0);
    assertThat(broken.keeper().alive()).isFalse();
    assertThat(raftctl.order("start", "all", "--name", "apart").run().err())
        .contains("the cluster apart is not running");
  }

  /// The environment may have settings for another node.
  @Test
  @LongRun
  void nodesIgnoreVariablesForOtherNodes() throws Exception {
    ProcessRun run =
        raftctl
            .order("local-cluster", "-n", "2", "--ephemeral")
            .with("RAFTCTL_ID", "7")
            .with("RAFTCTL_PEERS", "7=127.0.0.1:1,8=127.0.0.1:2")
            .with("RAFTCTL_JOIN", "127.0.0.1:1")
            .with("RAFTCTL_LISTEN", "127.0.0.1:1")
            .with("RAFTCTL_HTTP", "127.0.0.1:2")
            .with("RAFTCTL_DATA_DIR", "/nonexistent")
            .with("RAFTCTL_READY_FILE", "/nonexistent/file")
            .with("RAFTCTL_CLUSTER", "theirs")
            .with("RAFTCTL_FAULTS", "no")
            .with("RAFTCTL_BLOCK", "packets")
            .reading("put k v\nblock 2\n")
            .run();

    assertThat(run).isEqualTo(new ProcessRun(0, "OK\n2 blocked\n", ""));
  }

  @Test
  @LongRun
  void scriptStopsAtItsFirstFailure() throws Exception {
    Path script = folder.resolve("a.script");
    Files.writeString(script, "put k 1\n\n# comment\nget missing\nput k 2\n");
    ProcessRun failing =
        raftctl.run("local-cluster", "-n", "1", "--ephemeral", "--script", "a.script");
    failing.assertExit(1);
    assertThat(failing.err()).hasLineCount(2).contains("a.script, line 4", "get missing");

    ProcessRun misspelt = raftctl.script("stauts\n", "local-cluster", "-n", "1", "--ephemeral");
    misspelt.assertExit(2);
    assertThat(misspelt.err()).contains("did you mean 'status'?", "line 1 ");
    assertThat(folder.resolve("raftctl-data")).doesNotExist();
  }

  @Test
  @LongRun
  void emptyInputIsReported() throws Exception {
    ProcessRun nothing = raftctl.script("", "local-cluster", "-n", "1", "--ephemeral");
    nothing.assertExit(0);
    assertThat(nothing.err()).isEmpty();
    assertThat(nothing.out())
        .isEqualTo(
            "standard input contains no command: the cluster has ended; --detach keeps one"
                + " running\n");
  }

  /// As Windows saves it, the script also begins with a byte-order mark.
  @Test
  @LongRun
  void scriptMayHaveWindowsLineEnds() throws Exception {
    String lines = "\ufeffput k -- -x\r\nget k\r\nget none\r\nexpect exit 1\r\nrepeat 2 incr n";
    Files.writeString(folder.resolve("windows.txt"), lines);
    ProcessRun file =
        raftctl.run("local-cluster", "-n", "1", "--ephemeral", "--script", "windows.txt");
    assertThat(file.err()).isEmpty();
    file.assertExit(0);
    assertThat(file.out()).startsWith("OK\n-x\n").endsWith("\n1\n2\n");
    assertThat(raftctl.script(lines, "local-cluster", "-n", "1", "--ephemeral")).isEqualTo(file);
    assertThat(raftctl.run("scenario", "run", "windows.txt", "--processes")).isEqualTo(file);
  }

  @Test
  @LongRun
  void isolatedLeaderIsReplacedAndReturns() throws Exception {
    ProcessRun story =
        raftctl.script(
            """
            partition leader
            wait leader
            put side majority
            heal
            wait converged
            status
            pause leader
            wait leader
            get side
            resume all
            wait converged
            """,
            "local-cluster",
            "--ephemeral");
    assertThat(story.err()).isEmpty();
    story.assertExit(0);
    assertThat(story.out()).contains("partitioned ", "healed", "\nmajority\n", "resumed ");
  }

  @Test
  @LongRun
  void nodesThatAreDownCanBePartitioned() throws Exception {
    ProcessRun story =
        raftctl.script(
            """
            kill 1
            partition 1 | 2 3
            wait leader
            put side majority
            """,
            "local-cluster",
            "--ephemeral");

    assertThat(story.err()).isEmpty();
    assertThat(story.out()).contains("partitioned 1 | 2 3\n").endsWith("OK\n");
  }

  @Test
  @LongRun
  void killedSupervisorLeavesNoProcess() throws Exception {
    ClusterDescription running;
    try (InteractiveProcess parent =
        InteractiveProcess.onPipes(raftctl, "local-cluster", "-n", "2")) {
      parent.type("pause follower\n");
      parent.expect("paused ");
      running = raftctl.description("local");
      assertThat(running.nodes()).allMatch(NodeDescription::running);
      parent.process().destroyForcibly();
      RaftctlProcess.awaitNoProcess(running);
    }
    ProcessRun next = raftctl.script("wait converged", "local-cluster");
    assertThat(next.err()).isEmpty();
    next.assertExit(0);
  }

  @Test
  @LongRun
  void clustersNeedDifferentNames() throws Exception {
    try (InteractiveProcess one = InteractiveProcess.onPipes(raftctl, "local-cluster", "-n", "1")) {
      one.type("wait leader\n");
      one.expect("leader 1 term");
      ProcessRun same = raftctl.script("status", "local-cluster");
      same.assertExit(2);
      assertThat(same.err()).hasLineCount(1).contains("the cluster local is already running in");
      ProcessRun other = raftctl.script("put k v", "local-cluster", "-n1", "--name", "other");
      other.assertExit(0);
      ProcessRun list = raftctl.run("local-cluster", "ls");
      assertThat(list.out().lines().skip(1).map(line -> line.split(" +", -1)[1]))
          .isEqualTo(List.of("running", "stopped"));
      // In the directory of a running cluster, commands need no further options.
      RaftctlProcess inside = new RaftctlProcess(raftctl.directory("local"));
      inside.run("get", "k").assertExit(1);
      one.type("exit\n");
      assertThat(one.awaitEnd()).isZero();
    }
  }

  @Test
  @LongRun
  void scriptRepairsASlowDetachedClusterWithoutALeader() throws Exception {
    raftctl.run("local-cluster", "--name", "apart", "--slow", "6", "--detach").assertExit(0);
    ProcessRun status = new RaftctlProcess(raftctl.directory("apart")).run("status");
    assertThat(status.out()).contains("round trips of the leader, node ");
    ProcessRun broken = raftctl.script("kill 1 2", "local-cluster", "attach", "apart");
    assertThat(broken).isEqualTo(new ProcessRun(0, "killed 1\nkilled 2\n", ""));

    ProcessRun mended =
        raftctl.script("start all\nwait leader\nput k v\n", "local-cluster", "attach", "apart");
    assertThat(mended.err()).isEmpty();
    mended.assertExit(0);
    assertThat(mended.out()).startsWith("started 1\nstarted 2\nleader ").endsWith("\nOK\n");
  }

  @Test
  @LongRun
  void detachedClusterCanBeManaged() throws Exception {
    ProcessRun start = raftctl.run("local-cluster", "--name", "apart", "--detach");
    assertThat(start.err()).isEmpty();
    assertThat(start.out()).contains(raftctl.directory("apart").toString());
    ClusterDescription running = raftctl.description("apart");
    assertThat(running.nodes()).hasSize(3).allMatch(NodeDescription::running);

    assertThat(raftctl.run("local-cluster", "ls", "-o", "json").out())
        .contains("\"state\":\"detached\"");
    ProcessRun visit =
        raftctl.script("put k v\nkill leader\nwait leader\nget k", "local-cluster", "attach");
    assertThat(visit.err()).isEmpty();
    assertThat(visit.out()).endsWith("\nv\n");
    ProcessRun refused = raftctl.run("local-cluster", "rm", "apart");
    refused.assertExit(2);
    assertThat(raftctl.description("apart").nodes())
        .filteredOn(NodeDescription::running)
        .hasSize(2);

    assertThat(raftctl.run("local-cluster", "stop"))
        .isEqualTo(new ProcessRun(0, "stopped apart\n", ""));
    RaftctlProcess.awaitNoProcess(running);
    raftctl.run("local-cluster", "stop", "apart").assertExit(1);
    raftctl.run("local-cluster", "rm", "apart").assertExit(0);
    assertThat(raftctl.directory("apart")).doesNotExist();
    assertThat(raftctl.run("local-cluster", "ls", "-o", "json").out())
        .isEqualTo("{\"clusters\":[]}\n");
  }

  /// All commands are processes of their own, because TLS is a setting of a whole process.
  @Test
  @LongRun
  void anotherShellUsesAClusterWithTls() throws Exception {
    ProcessRun start = raftctl.run("local-cluster", "--name=apart", "-n=1", "--tls", "--detach");
    try {
      assertThat(start.out()).contains("live page: https://127.0.0.1:");
      String settings =
          start.out().replaceFirst("(?s).*from another shell: (export [^\n]*).*", "$1");
      assertThat(settings).startsWith("export RAFTCTL_ENDPOINTS=");
      String commands = settings + "; \"$0\" put k v && \"$0\" get k";
      assertThat(
              Order.of(folder, "sh", "-c", commands, Launcher.PATH)
                  .with(Launcher.environment())
                  .run())
          .isEqualTo(new ProcessRun(0, "OK\nv\n", ""));
    } finally {
      raftctl.order("local-cluster", "stop", "apart").run().assertExit(0);
      raftctl.order("local-cluster", "rm", "apart").run().assertExit(0);
    }
  }

  @Test
  @LongRun
  void commandsAtThePromptOfAClusterWithTlsGetItsCertificates() throws Exception {
    String script =
        "wait leader 1m\nput k v --timeout 1m\nbench start --nodes 1 --runs 1\nget k --timeout 1m";
    ProcessRun run = raftctl.script(script, "local-cluster", "-n", "1", "--tls", "--ephemeral");
    run.assertExit(0);
    assertThat(run.out()).contains("OK\n").endsWith("v\n");
  }
}
