package io.raftctl.lab.cluster;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.raftctl.api.ClusterException;
import io.raftctl.api.ErrorCode;
import io.raftctl.cli.command.Options;
import io.raftctl.cli.node.NodeCommand;
import io.raftctl.client.ScriptedNode;
import io.raftctl.client.ScriptedNode.Reply;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.ClusterPreparation;
import io.raftctl.lab.cluster.directory.ClusterRegistry;
import io.raftctl.lab.cluster.directory.NodeDescription;
import io.raftctl.lab.cluster.directory.Ports;
import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.testing.Await;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.OptionSpec;

class NodeProcessTest {
  /// Linux starts no program with a longer variable in its environment.
  private static final int VARIABLE_CHARS_MAX = 1 << 21;

  @TempDir private Path folder;

  private LocalCluster start(boolean ephemeral) throws Exception {
    ClusterDirectory directory = new ClusterDirectory(folder.resolve("demo"));
    ClusterPlan plan =
        new ClusterPlan("demo", directory, OptionalInt.of(2), OptionalInt.empty(), ephemeral, false)
            .searchingFrom(Ports.randomBase()); // Each process of the tests has its own ports.
    ClusterRegistry registry = new ClusterRegistry(folder.resolve("state"));
    return LocalCluster.start(
        plan, registry, ShellNode.readyThenWaiting(), ClusterPreparation.NONE);
  }

  @Test
  void nodeWhoseProgramCannotBeReadDoesNotStart() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      cluster.kill(node);
      Path program = Files.createDirectory(folder.resolve("demo/program"));
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(() -> cluster.start(node))
          .withMessage("cannot read " + program + ": Is a directory");
    }
  }

  /// The user may have set the variables for another node.
  @Test
  void settingsOfOtherNodesDoNotCount() {
    Map<String, String> environment = new TreeMap<>(Map.of("HOME", "/h", "RAFTCTL_BLOCK", "x"));
    for (OptionSpec option : new NodeCommand().spec("node").options()) {
      environment.put(Options.variable(option), "x");
    }
    // Options without such a variable. That of `--packets` is RAFTCTL_BLOCK.
    List.of("HELP", "OUTPUT", "EXIT_WITH_STDIN", "PACKETS", "PAPER")
        .forEach(name -> environment.remove("RAFTCTL_" + name));
    assertThat(environment).containsKeys("RAFTCTL_EXEC", "RAFTCTL_DATA_DIR");

    NodeProcess.replaceSettings(environment);
    assertThat(environment)
        .containsOnly(
            entry("HOME", "/h"),
            entry("RAFTCTL_LOG_FORMAT", "x"),
            entry("RAFTCTL_LOG_LEVEL", "x"),
            entry("RAFTCTL_STRICT_AUTH", "x"),
            entry("RAFTCTL_ELECTION_TIMEOUT", "x"),
            entry("RAFTCTL_EXEC_TIMEOUT", "x"),
            entry("RAFTCTL_HEARTBEAT", "x"),
            entry("RAFTCTL_HISTORY", "x"),
            entry("RAFTCTL_SNAPSHOT_BYTES", "x"));

    environment.remove("RAFTCTL_EXEC_TIMEOUT");
    NodeProcess.replaceSettings(environment);
    assertThat(environment).containsEntry("RAFTCTL_EXEC_TIMEOUT", "10s");
  }

  /// A second request would make the clock jump again.
  @Test
  void clockOfAPausedNodeJumpsOnceWhenItIsResumed() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      int port = Integer.parseInt(node.description().http().split(":")[1]);
      ServerSocket operators = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      try (ScriptedNode server = ScriptedNode.start(operators, _ -> new Reply.Close())) {
        assertThat(node.pause()).isTrue();
        assertThat(node.jumpClock(Duration.ofSeconds(5))).isTrue();
        assertThat(server.requests()).isEmpty();

        assertThatExceptionOfType(ClusterException.class)
            .isThrownBy(node::resume)
            .withMessageStartingWith(
                "the request /clock?jumpMillis=5000 to node 1 may have taken effect: ")
            .matches(it -> it.problem().code() == ErrorCode.INDETERMINATE);
        node.sendDelayed();
        assertThat(server.count("POST /clock?jumpMillis=5000")).isOne();
      }
    }
  }

  /// Nothing listens at the port for operators at first.
  @Test
  void clockJumpsLaterIfTheResumedNodeCannotBeReached() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      assertThat(node.pause()).isTrue();
      assertThat(node.jumpClock(Duration.ofSeconds(5))).isTrue();
      assertThatExceptionOfType(ClusterException.class)
          .isThrownBy(node::resume)
          .matches(it -> it.problem().code() == ErrorCode.UNAVAILABLE);

      int port = Integer.parseInt(node.description().http().split(":")[1]);
      ServerSocket operators = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      try (ScriptedNode server = ScriptedNode.start(operators, _ -> new Reply.Json(200, "{}"))) {
        node.sendDelayed();
        node.sendDelayed();
        assertThat(server.count("POST /clock?jumpMillis=5000")).isOne();
      }
    }
  }

  @Test
  void refusedRequestIsNotRepeatedAndDoesNotBlockLaterOnes() throws Exception {
    AtomicInteger later = new AtomicInteger();
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      int port = Integer.parseInt(node.description().http().split(":")[1]);
      ServerSocket operators = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
      Reply refusal = new Reply.Json(400, "'jumpMillis' is too large");
      try (ScriptedNode server = ScriptedNode.start(operators, _ -> refusal)) {
        assertThat(node.pause()).isTrue();
        assertThat(node.jumpClock(Duration.ofSeconds(5))).isTrue();
        node.request(later::incrementAndGet);

        assertThatExceptionOfType(ClusterException.class)
            .isThrownBy(node::resume)
            .withMessageEndingWith("failed: 'jumpMillis' is too large")
            .matches(it -> it.problem().code() == ErrorCode.INVALID);
        node.sendDelayed();

        assertThat(server.count("POST /clock?jumpMillis=5000")).isOne();
        assertThat(later).hasValue(1);
      }
    }
  }

  /// Ctrl-C at the prompt interrupts the thread.
  @Test
  void signalsAreSentInSpiteOfAnInterrupt() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      assertThat(node.pause()).isTrue();
      Thread.currentThread().interrupt();
      assertThat(node.resume()).isTrue();
      assertThat(cluster.kill(node)).isTrue();
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
    }
  }

  /// `timeout` and a closed terminal send their signal to the process group. A command of
  /// `with-cluster` then still needs the nodes, and a frozen node still needs its guard.
  @Test
  @EnabledOnOs(OS.LINUX)
  void nodesAndTheirGuardsAreNotInOurProcessGroup() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      assertThat(node.pause()).isTrue();
      ProcessIdentity process = node.description().process();
      assertThat(process).isNotNull();
      assertThat(processGroup(process.pid())).isEqualTo(process.pid());

      ProcessHandle guard = guard();
      Await.until("the guard leaves", () -> processGroup(guard.pid()) == guard.pid());
    }
  }

  private static ProcessHandle guard() {
    return ProcessHandle.current()
        .children()
        .filter(it -> it.info().commandLine().orElse("").contains("raftctl-watchdog"))
        .findFirst()
        .orElseThrow();
  }

  /// A service manager sends SIGTERM to all processes of a service, whatever their group is.
  @Test
  @EnabledOnOs(OS.LINUX)
  void guardIgnoresTheSignalsThatEndOthers() throws Exception {
    try (LocalCluster cluster = start(false)) {
      NodeProcess node = cluster.nodes().getFirst();
      assertThat(node.pause()).isTrue();
      Path status = Path.of("/proc/" + guard().pid() + "/status");
      long signals = 1L << (1 - 1) | 1L << (2 - 1) | 1L << (15 - 1); // HUP, INT and TERM.
      Await.until("the guard ignores them", () -> (ignored(status) & signals) == signals);
    }
  }

  private static long ignored(Path status) throws IOException {
    String mask = Files.readString(status).replaceFirst("(?s).*SigIgn:\\s*(\\w+).*", "$1");
    return Long.parseUnsignedLong(mask, 16);
  }

  private static long processGroup(long pid) throws IOException {
    String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
    return Long.parseLong(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[2]);
  }

  /// As when this user may not start more processes. A shell sends the signals that Java cannot.
  @Test
  @EnabledOnOs(OS.LINUX)
  void nodesStopWithoutAShell() throws Throwable {
    LocalCluster cluster = start(true);
    ClusterDescription running = cluster.description();
    setVariable("RAFTCTL_TEST", "x".repeat(VARIABLE_CHARS_MAX + 1));
    try {
      assertThatThrownBy(() -> new ProcessBuilder("true").start()).isInstanceOf(IOException.class);
      cluster.close();
    } finally {
      setVariable("RAFTCTL_TEST", "");
    }
    assertThat(running.nodes()).noneMatch(NodeDescription::running);
    assertThat(running.directory()).doesNotExist();
  }

  /// Changes the environment of this process, which new processes inherit.
  @SuppressWarnings("restricted") // The tests may call such functions.
  private static void setVariable(String name, String value) throws Throwable {
    Linker linker = Linker.nativeLinker();
    MethodHandle setenv =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("setenv"),
            FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_INT));
    try (Arena arena = Arena.ofConfined()) {
      int failed = (int) setenv.invokeExact(arena.allocateFrom(name), arena.allocateFrom(value), 1);
      assertThat(failed).isZero();
    }
  }
}
