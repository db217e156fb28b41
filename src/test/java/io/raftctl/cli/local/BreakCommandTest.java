package io.raftctl.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.cluster.ClusterPlan;
import io.raftctl.lab.cluster.LocalCluster;
import io.raftctl.lab.cluster.NodeProcess;
import io.raftctl.lab.cluster.NodeProcess.State;
import io.raftctl.lab.cluster.ShellNode;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.lab.script.RecordedCommandLine;
import io.raftctl.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The nodes are shell scripts, and this process is their supervisor.
class BreakCommandTest {
  @TempDir private Path folder;
  private final Map<String, String> env = new TreeMap<>();
  private LocalCluster cluster;

  @BeforeEach
  void start() throws Exception {
    env.put("XDG_STATE_HOME", folder.resolve("state").toString());
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("demo"));
    ClusterPlan plan =
        new ClusterPlan("demo", directory, OptionalInt.of(3), OptionalInt.empty(), false, false)
            .searchingFrom(Ports.randomBase());
    cluster =
        LocalCluster.start(
            plan,
            ClusterRegistry.ofUser(env),
            ShellNode.readyThenWaiting(),
            ClusterPreparation.NONE);
    Report report =
        new Report(new Console(Console.NO_INPUT, System.out, System.err, env, folder), false);
    new ClusterSession(report, _ -> new RecordedCommandLine(), false).keeper(cluster).start();
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  private Run in(Path directory, String line) {
    return new Shell(Console.NO_INPUT, env, directory).run(line.split(" "));
  }

  private Run run(String line) {
    return in(folder.resolve("demo"), line);
  }

  private void succeed(String... lines) {
    for (String line : lines) {
      assertThat(run(line).err()).as(line).isEmpty();
    }
  }

  private List<State> states() {
    return cluster.nodes().stream().map(NodeProcess::state).toList();
  }

  @Test
  void commandsPrintAndFailAsThePromptDoes() {
    assertThat(run("kill 1")).isEqualTo(new Run(ExitCode.DONE, "killed 1\n", ""));
    assertThat(run("pause 2 1"))
        .isEqualTo(new Run(ExitCode.NEGATIVE, "paused 2\n", "raftctl: node 1 is not running\n"));
    assertThat(states()).containsExactly(State.DOWN, State.PAUSED, State.RUNNING);
    assertThat(run("kill 7").code()).isEqualTo(ExitCode.USAGE);
    assertThat(run("delay 1 5ms").code()).isEqualTo(ExitCode.NEGATIVE);

    assertThat(run("start all -o json").out()).isEqualTo("{\"nodes\":[{\"id\":\"1\"}]}\n");
    assertThat(run("start all -o json").out()).isEqualTo("{\"nodes\":[]}\n");
    assertThat(run("resume all").out()).isEqualTo("resumed 2\n");
    assertThat(states()).containsOnly(State.RUNNING);

    succeed("pause all");
    assertThat(run("partition 1,3 --for 5s -o json").out())
        .isEqualTo("{\"forMillis\":5000,\"sides\":[[\"1\",\"3\"],[\"2\"]]}\n");
    assertThat(run("heal -o json").out()).isEqualTo("{\"healed\":true}\n");
  }

  @Test
  void clusterIsFoundByItsNameOrItsEndpoints() {
    assertThat(in(folder, "kill 1").err()).contains("no detached cluster is running");
    assertThat(in(folder, "kill 1 --name demo").out()).isEqualTo("killed 1\n");
    env.put("RAFTCTL_ENDPOINTS", cluster.nodes().getFirst().address());
    assertThat(in(folder, "kill 2").out()).isEqualTo("killed 2\n");

    env.put("RAFTCTL_ENDPOINTS", "127.0.0.1:1");
    env.put("RAFTCTL_CLUSTER_DIR", folder.resolve("demo").toString());
    assertThat(run("kill 3").err()).contains("no local cluster runs at 127.0.0.1:1");
  }

  /// The fault of node 3 begins last, so the short ones of the others are over when it is.
  @Test
  void faultEndsWithTheLastOfItsTimes() {
    succeed(
        "kill 1 --for 1h",
        "kill 1 --for 1ms",
        "pause 2 --for 1h",
        "pause 2 --for 1ms",
        "kill 3 --for 100ms");
    Await.until("node 3 runs", () -> cluster.running().contains("3"));

    assertThat(states()).containsExactly(State.DOWN, State.PAUSED, State.RUNNING);
  }

  @Test
  void timeOfAFaultDoesNotOutliveIt() {
    succeed(
        "kill 1 --for 1h", "start 1", "pause 2 --for 1h", "kill 2", "pause 3 --for 1h", "pause 3");

    assertThat(folder.resolve("demo/faults")).isEmptyDirectory();
    assertThat(run("kill 2 --for 1ms").err()).contains("node 2 is down");
  }

  @Test
  void keeperOfADetachedClusterEndsIfTheClusterStopsWithoutIt() throws Exception {
    ClusterPlan plan =
        new ClusterPlan(
                "apart",
                new ClusterDirectory(folder.resolve("apart")),
                OptionalInt.of(1),
                OptionalInt.empty(),
                false,
                true)
            .searchingFrom(Ports.randomBase());
    LocalCluster apart =
        LocalCluster.start(
            plan,
            ClusterRegistry.ofUser(env),
            ShellNode.readyThenWaiting(),
            ClusterPreparation.NONE);
    apart.kill(apart.nodes().getFirst());
    apart.detach();
    Path file = folder.resolve("apart/cluster.json");
    String stopped = Files.readString(file).replaceFirst("(detached\": ?)true", "$1false");
    CompletableFuture<Run> keeper =
        CompletableFuture.supplyAsync(() -> in(folder, "keep-faults " + file.getParent()));
    Await.until("the keeper runs", () -> Files.readString(file).contains("keeper"));

    Files.writeString(file, stopped);

    assertThat(keeper.get().code()).isEqualTo(ExitCode.DONE);
  }

  @Test
  void wrongScriptOfFaultsIsRefusedWithItsLine() throws Exception {
    Map<String, String> mistakes =
        Map.of(
            "kil 1", "no command 'kil' for a script of faults; did you mean 'kill'?",
            "repeat 2 kill 4", "there is no node '4'",
            "block 4", "there is no node '4'",
            "pause 1 --for", "--for needs one time",
            "delay 1 2", "usage: delay NODE… TIME|off",
            "block 1 --for 5x", "block: --for: '5x' is not a duration",
            "wait leader soon", "'soon' is not a time");
    for (Map.Entry<String, String> mistake : mistakes.entrySet()) {
      Files.writeString(
          folder.resolve("f"),
          "# Valid:\npartition leader | 1\nwait converged\n" + mistake.getKey());
      Run run = in(folder, "with-cluster --faults f -- true");

      assertThat(run.code()).isEqualTo(ExitCode.USAGE);
      assertThat(run.err()).startsWith("raftctl: f, line 4: " + mistake.getValue()).hasLineCount(1);
    }
  }
}
