package io.raftctl.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.system.process.ProcessIdentity;
import io.raftctl.system.process.ProcessTable;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.FreePorts;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Each way to start raftctl acts as one process: for signals, options and exit codes.
@EndToEnd
class OneProcessEndToEndTest {
  private static final String JAVA = System.getProperty("java.home") + "/bin/java";
  private static final String JAR = System.getProperty("raftctl.jar");

  /// The third way is a Java that takes itself for an old one.
  enum Way {
    LAUNCHER,
    JAR,
    OLD_JAVA
  }

  @TempDir private Path folder;

  private static List<String> words(Way way, String... options) {
    List<String> words = new ArrayList<>(List.of(JAVA, "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of(options));
    switch (way) {
      case LAUNCHER -> {
        return List.of(Launcher.PATH);
      }
      case JAR -> words.addAll(List.of("-jar", JAR));
      case OLD_JAVA -> {
        String tests = System.getProperty("raftctl.basedir") + "/target/test-classes";
        words.addAll(List.of("-cp", JAR + ":" + tests, "io.raftctl.LaunchTest$OnOldJava"));
      }
    }
    return List.copyOf(words);
  }

  private Order order(List<String> program, String line) {
    String[] command =
        Stream.concat(program.stream(), Stream.of(line.split(" "))).toArray(String[]::new);
    return Order.of(folder, command)
        .with(Launcher.environment())
        .with("XDG_STATE_HOME", folder.toString());
  }

  private Process start(Order order) throws IOException {
    return order.start(folder.resolve("out"), folder.resolve("err"));
  }

  private void signal(String name, String target) throws Exception {
    Order.of(folder, "bash", "-c", "kill -s " + name + " -- " + target).run().assertExit(0);
  }

  /// Starts a script whose second line must not run after Ctrl-C.
  private Process startScript(Way way, String line) throws IOException {
    List<String> script = new ArrayList<>(List.of("bash", "-c", "\"$@\"; touch went-on", "bash"));
    script.addAll(words(way));
    return start(order(script, line).inOwnSession());
  }

  private void assertCtrlCEnds(Process script) throws Exception {
    signal("INT", "-" + script.pid());
    Await.until("the script has ended", () -> !script.isAlive());
    assertThat(script.exitValue()).isEqualTo(130);
    assertThat(folder.resolve("went-on")).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  @LongRun
  void ctrlCEndsTheScriptAroundACommand(Way way) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      silent.setSoTimeout(60_000);
      Process script =
          startScript(way, "put k v --timeout 5m -e 127.0.0.1:" + silent.getLocalPort());
      try (Socket _ = silent.accept()) {
        assertCtrlCEnds(script);
      }
    }
  }

  @Test
  @LongRun
  void ctrlCEndsTheScriptAroundWithCluster() throws Exception {
    Files.writeString(folder.resolve("job"), "touch began; exec sleep 300");
    Process script = startScript(Way.LAUNCHER, "with-cluster -n 1 -- sh job");
    Await.until("the command runs", () -> Files.exists(folder.resolve("began")));
    assertCtrlCEnds(script);
  }

  @Test
  void exitCodeOfTheSecondJavaIsPassedOn() throws Exception {
    order(words(Way.OLD_JAVA), "no-such-command").run().assertExit(2);
  }

  @Test
  @LongRun
  void nodeOnAnOldJavaGetsItsOptionsAndFollowsStopAndKill() throws Exception {
    Process first = startNode(words(Way.OLD_JAVA, "-Xmx200m"));
    ProcessHandle second = first.children().findFirst().orElseThrow();
    try {
      assertThat(ProcessTable.arguments(second)).contains("-Xmx200m");

      signal("STOP", Long.toString(first.pid()));
      Await.until("the node is stopped", () -> ProcessTable.isStopped(second.pid()).orElseThrow());
      signal("CONT", Long.toString(first.pid()));
      Await.until("the node runs", () -> !ProcessTable.isStopped(second.pid()).orElseThrow());

      ProcessIdentity node = ProcessIdentity.of(second);
      first.destroyForcibly();
      Await.until("the node has ended", () -> !node.alive());
    } finally {
      first.destroyForcibly();
      second.destroyForcibly();
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"JAR", "OLD_JAVA"})
  @LongRun
  void nodeEndsWithZeroAfterSigterm(Way way) throws Exception {
    Process node = startNode(words(way));
    node.destroy();
    Await.until("the node has ended", () -> !node.isAlive());
    assertThat(node.exitValue()).isZero();
  }

  private Process startNode(List<String> program) throws IOException {
    String addresses = "--listen " + FreePorts.address() + " --http " + FreePorts.address();
    Process node = start(order(program, "node --ready-file ready " + addresses));
    Await.until("the node is ready", () -> Files.exists(folder.resolve("ready")));
    return node;
  }
}
