package io.raftctl.lab.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.client.ScriptedNode;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.FaultKeeper;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.script.Interpreter.Result;
import io.raftctl.testing.Await;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.Slow;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
@LongRun
class ProcessClusterTest {
  @TempDir private Path folder;
  private final RecordedCommandLine commandLine = new RecordedCommandLine();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ClusterPages pages =
      new ClusterPages() {
        @Override
        public String open() {
          return "opened";
        }

        @Override
        public String save(String file, @Nullable Duration last) {
          return file + " has " + last;
        }
      };
  private LocalCluster cluster;
  private Interpreter runner;

  @BeforeEach
  void start() throws Exception {
    cluster = start("lines", 3, ShellNode.readyThenWaiting());
    runner = runner(cluster);
  }

  private LocalCluster start(String name, int nodes, ShellNode program) {
    ClusterPlan plan =
        new ClusterPlan(
            name,
            new ClusterDirectory(folder.resolve(name)),
            OptionalInt.of(nodes),
            OptionalInt.empty(),
            false,
            false);
    return LocalCluster.start(
        plan, new ClusterRegistry(folder.resolve("state")), program, ClusterPreparation.NONE);
  }

  private Interpreter runner(LocalCluster of) {
    return new Interpreter(
        new ProcessCluster(of, commandLine, pages),
        commandLine::report,
        new PrintStream(out, false, UTF_8));
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void handsCommandsToTheCommandLine() {
    assertThat(runner.run("submit put k 'a b'")).isEqualTo(new Result(0, false));
    assertThat(commandLine.runs).containsExactly("submit put k a b");
    commandLine.exitCode = 4;
    assertThat(runner.run("get k").exitCode()).isEqualTo(4);
  }

  /// A valid `repeat` never arrives here: [ScriptRunner] runs its line several times.
  @Test
  void incompleteRepeatIsExplained() {
    for (String line : List.of("repeat", "repeat x put k v", "repeat 3")) {
      assertThat(runner.run(line).exitCode()).as(line).isEqualTo(2);
    }
    assertThat(commandLine.reports)
        .hasSize(3)
        .allMatch(it -> it.startsWith("usage: repeat N LINE"));
  }

  @Test
  void atRunsOnlyCommandsOfRaftctl() {
    assertThat(runner.run("at 1 kill").exitCode()).isEqualTo(2);
    assertThat(commandLine.reports)
        .containsExactly("'at' cannot run 'kill'; for example: at 3 get k");
  }

  @Test
  void severalNodesAreRefusedWhereOneIsNeeded() {
    for (String line : List.of("at all get k", "wait leads all 50ms", "wait log all 1 50ms")) {
      assertThat(runner.run(line).exitCode()).as(line).isEqualTo(2);
    }
    assertThat(commandLine.reports)
        .hasSize(3)
        .containsOnly("'all' is not one node; NODE is an id, leader or follower");
  }

  @Test
  void nodesChecksTheSizeOfTheCluster() {
    assertThat(runner.run("nodes 3")).isEqualTo(new Result(0, false));
    for (String line : List.of("nodes 5", "nodes", "nodes five", "nodes 3 3")) {
      assertThat(runner.run(line).exitCode()).as(line).isEqualTo(2);
    }
    String usage = "usage: nodes N; for example: nodes 3";
    assertThat(commandLine.reports)
        .containsExactly(
            "the script needs 5 nodes, but the cluster has 3; start the cluster with -n 5",
            usage,
            usage,
            usage);
  }

  @Test
  void opensAndSavesThePage() {
    for (String line : List.of("open", "save a.html", "save 'a b' last 5m")) {
      assertThat(runner.run(line).exitCode()).as(line).isZero();
    }
    assertThat(out.toString(UTF_8)).isEqualTo("opened\na.html has null\na b has PT5M\n");
    for (String line :
        List.of("open it", "save", "save ''", "save a 5m", "save a last", "save a last week")) {
      assertThat(runner.run(line).exitCode()).as(line).isEqualTo(2);
    }
    assertThat(commandLine.reports.getLast()).startsWith("'week' is not a time");
  }

  @Test
  void skipsEmptyLinesAndComments() {
    assertThat(runner.run("  ")).isEqualTo(new Result(0, false));
    assertThat(runner.run("# kill all")).isEqualTo(new Result(0, false));
    assertThat(commandLine.runs).isEmpty();
  }

  @Test
  void namesTheNearestVerb() {
    assertThat(runner.run("stauts").exitCode()).isNotZero();
    assertThat(commandLine.reports).containsExactly("no command 'stauts'; did you mean 'status'?");
  }

  @Test
  void commandOfTheShellIsNamedAsSuch() {
    assertThat(runner.run("lock a").exitCode()).isEqualTo(2);
    assertThat(commandLine.reports)
        .containsExactly("'lock' does not work at the prompt; run 'raftctl lock' in a shell");
  }

  @Test
  void missingLeaderIsReported() {
    runner.run("kill leader");
    assertThat(commandLine.reports)
        .containsExactly("there is no leader now; 'raftctl status' shows all nodes");
  }

  @Test
  void killsAndStartsNodes() {
    runner.run("kill 2 3");
    runner.run("start all");
    runner.run("pause 1");
    runner.run("resume 1");
    assertThat(out.toString(UTF_8).lines())
        .containsExactly("killed 2", "killed 3", "started 2", "started 3", "paused 1", "resumed 1");
  }

  /// Ctrl-C interrupts the thread that runs the command.
  @Test
  void nodeStopsGracefullyInSpiteOfAnInterrupt() throws Exception {
    ShellNode stopsLater =
        new ShellNode(
            "trap 'echo stopping; while [ -e \"$3\" ]; do sleep 0.01; done; echo stopped; kill $!;"
                + " exit' TERM; sleep 60 & echo ready > \"$3\"; wait");
    try (LocalCluster slow = start("slow", 1, stopsLater)) {
      Path log = slow.nodes().getFirst().log();
      File ready = folder.resolve("slow/node-1.ready").toFile();
      Thread prompt = Thread.currentThread();
      Thread person =
          Thread.ofVirtual()
              .start(() -> {
                Await.until("it stops", () -> Files.readString(log).equals("stopping\n"));
                prompt.interrupt();
                assertThat(ready.delete()).isTrue();
              });
      runner(slow).run("restart 1");
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
      person.join();
      assertThat(log).hasContent("stopping\nstopped");
      assertThat(commandLine.reports)
          .containsExactly(
              "interrupted before node 1 was started again; run 'start 1' to start it");
    }
  }

  @Test
  void interruptEndsACommandForSeveralNodes() {
    Thread.currentThread().interrupt();
    runner.run("stop all");
    assertThat(Thread.interrupted()).as("still interrupted").isTrue();
    assertThat(commandLine.reports).containsExactly("interrupted before node 1 was stopped; ");
    assertThat(cluster.running()).containsExactly("1", "2", "3");
  }

  @Test
  void killsANodeThatAnotherSessionHasStarted() throws Exception {
    cluster.detach();
    LocalCluster other = attach();
    Interpreter lines = runner(attach());
    try {
      lines.run("kill 2");
      NodeProcess node = other.node("2").orElseThrow();
      Await.until("the other session sees it", () -> node.state() == NodeProcess.State.DOWN);
      other.start(node);
      lines.run("kill 2");
      assertThat(out.toString(UTF_8).lines()).containsExactly("killed 2", "killed 2");
    } finally {
      other.stopAll();
    }
  }

  @Test
  void resumesANodeThatAnotherSessionHasPaused() throws Exception {
    cluster.detach();
    LocalCluster other = attach();
    Interpreter lines = runner(attach());
    try {
      runner(other).run("pause 2");
      lines.run("pause 2");
      lines.run("resume 2");
      assertThat(commandLine.reports).containsExactly("node 2 is not running; ");
      assertThat(out.toString(UTF_8).lines()).containsExactly("paused 2", "resumed 2");
      assertThat(other.running()).containsExactly("1", "2", "3");
    } finally {
      other.stopAll();
    }
  }

  private LocalCluster attach() {
    return LocalCluster.attach(
        new ClusterDirectory(folder.resolve("lines")).read().orElseThrow(),
        new ClusterRegistry(folder.resolve("state")),
        ShellNode.readyThenWaiting());
  }

  @Test
  void refusesCommandsInTheWrongState() {
    runner.run("start 1");
    runner.run("kill 9");
    runner.run("kill");
    runner.run("wait");
    runner.run("wait leader soon");
    assertThat(commandLine.reports)
        .containsExactly(
            "node 1 is already running; ",
            "there is no node '9'; the nodes are 1, 2, 3",
            "usage: kill NODE…; NODE is an id, leader or follower, and NODE… may be all",
            "usage: wait leader|leads NODE|log NODE INDEX|converged [TIME]; NODE is an id, leader"
                + " or follower, and NODE… may be all",
            "'soon' is not a time; write it like 500ms, 5s or 2m");
  }

  @Test
  void movesOnlyClocksOfNodesThatAreNotDown() {
    runner.run("pause 1");
    runner.run("kill 2 3");
    out.reset();
    assertThat(runner.run("clock all 5s").exitCode()).isZero();
    assertThat(runner.run("clock 2 5s").exitCode()).isOne();
    assertThat(out.toString(UTF_8))
        .isEqualTo("when 1 is resumed, its clock will be ahead by 5s more than before\n");
    assertThat(commandLine.reports).containsExactly("node 2 is down; ");
  }

  @Test
  void clocksJumpByADayAtMost() {
    runner.run("pause 1");
    assertThat(runner.run("clock 1 1440m").exitCode()).isZero();
    assertThat(runner.run("clock 1 1500m").exitCode()).isEqualTo(2);
    assertThat(commandLine.reports)
        .containsExactly(
            "a clock can jump by a day at most, not by 1500m;"
                + " repeat the command for a longer time");
  }

  /// Paused nodes change their links later, so these nodes need not answer.
  @Test
  void cutsLinksBetweenGroups() {
    runner.run("pause all");
    out.reset();
    for (String line : List.of("cut 1 2", "cut 1 > 2 3", "cut 1 2 | 3", "cut 1 > all")) {
      runner.run(line);
    }
    assertThat(out.toString(UTF_8)).isEqualTo("cut 1 2\ncut 1 > 2 3\ncut 1 2 | 3\n");
    assertThat(commandLine.reports)
        .containsExactly("a node cannot be cut off from itself; name two different nodes");
  }

  @Test
  void faultsWithATimeEndByThemselves() throws Exception {
    new FaultKeeper(cluster, _ -> new JsonObject()).start();
    for (String line : List.of("pause 1 50ms", "kill 2 --for 50ms", "stop --for=0.05 3")) {
      assertThat(runner.run(line).exitCode()).as(line).isZero();
    }

    assertThat(out.toString(UTF_8)).isEqualTo("paused 1\nkilled 2 for 50ms\nstopped 3 for 50ms\n");
    Await.until("all run again", () -> cluster.running().size() == 3);
  }

  @Test
  void waitsNoLongerThanAsked() {
    assertThat(runner.run("wait leader 50ms").exitCode()).isNotZero();
    assertThat(commandLine.reports)
        .containsExactly(
            "no leader within 50ms; no majority of the nodes is running and connected");
  }

  @Test
  void waitsForTheLogOfANode() throws Exception {
    int port = Integer.parseInt(cluster.nodes().getFirst().address().split(":", -1)[1]);
    ServerSocket socket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    String status = "{\"id\":\"1\",\"role\":\"follower\",\"lastIndex\":7}";
    try (var _ = ScriptedNode.start(socket, _ -> new ScriptedNode.Reply.Json(200, status))) {
      assertThat(runner.run("wait log 1 5").exitCode()).isZero();
      assertThat(runner.run("wait log 1 8 50ms").exitCode()).isOne();
    }
    assertThat(out.toString(UTF_8)).isEqualTo("the log of 1 reaches 7\n");
    assertThat(commandLine.reports)
        .containsExactly(
            "the log of node 1 did not reach 8 within 50ms; status shows the state of the nodes");
  }

  @Test
  void changesNoMembersWithoutALeader() {
    runner.run("add-node");
    runner.run("add-node 1 2");
    runner.run("remove-node");
    runner.run("remove-node 9");
    assertThat(commandLine.reports)
        .containsExactly(
            "there is no leader, which a change of the members needs; try: wait leader",
            "usage: add-node [ID]; see 'help add-node'",
            "usage: remove-node NODE…; NODE is an id, leader or follower, and NODE… may be all",
            "there is no node '9'; the nodes are 1, 2, 3");
    assertThat(out.toString(UTF_8)).isEmpty();
  }

  @Test
  void listsEverythingInItsHelp() {
    runner.run("help");
    assertThat(out.toString(UTF_8)).contains(runner.names());
    runner.run("help kill");
    assertThat(out.toString(UTF_8)).contains("kill NODE…", "With --for TIME");
    runner.run("help get");
    assertThat(commandLine.runs).containsExactly("get --help");
  }

  @Test
  void helpExplainsEachCommandOfThePrompt() {
    for (String verb : runner.names()) {
      assertThat(runner.run("help " + verb).exitCode()).as(verb).isZero();
    }
    assertThat(commandLine.reports).isEmpty();
    assertThat(out.toString(UTF_8)).contains("exit\n  End the session");
  }

  @Test
  void endsWithExit() {
    assertThat(runner.run("exit")).isEqualTo(new Result(0, true));
    assertThat(runner.run(" quit # now").ends()).isTrue();
  }
}
