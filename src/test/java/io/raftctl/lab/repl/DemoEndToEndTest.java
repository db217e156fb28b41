package io.raftctl.lab.repl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.client.Endpoints;
import io.raftctl.client.ScriptedNode;
import io.raftctl.system.process.ProcessTable;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ShellWords;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The prompt and a second terminal, as people use them in a demo.
@EndToEnd
@LongRun
class DemoEndToEndTest {
  private static final String SIZE = "stty cols 120 rows 40; ";
  private static final String LAUNCHER = ShellWords.quote(Launcher.PATH);
  private static final String CLUSTER = " local-cluster -n 1";
  private static final String PROMPT_END = "> ";

  @TempDir private Path folder;
  private RaftctlProcess raftctl;

  @BeforeEach
  void install() {
    raftctl = new RaftctlProcess(folder);
  }

  private static void enter(InteractiveProcess person, String line, String answer)
      throws IOException {
    person.expect(PROMPT_END);
    person.type(line + "\r");
    person.expect(answer);
  }

  private static void leave(InteractiveProcess person) throws Exception {
    person.type("exit\r");
    assertThat(person.awaitEnd()).isZero();
  }

  @Test
  void sessionThroughTeeHasAPromptAndSurvivesAFailure() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.inShell(raftctl, SIZE + LAUNCHER + CLUSTER + " | tee log")) {
      enter(person, "get nothing", "no key");
      enter(person, "put k v", "OK");
      leave(person);
    }
    assertThat(folder.resolve("log")).content().contains("cluster local, 1 node", PROMPT_END, "OK");
  }

  @Test
  void jarWithoutALocaleATerminalSizeOrAUsableHistoryKeepsTheTypedText() throws Exception {
    Path history = Files.createDirectories(folder.resolve("state/raftctl")).resolve("history");
    Files.write(history, new byte[] {(byte) 0xff, (byte) 0xfe, 0, '\\', '\n'});
    String java =
        ShellWords.quote(System.getProperty("java.home"))
            + "/bin/java -XX:TieredStopAtLevel=1 -jar "
            + ShellWords.quote(System.getProperty("raftctl.jar"));
    try (InteractiveProcess person =
        InteractiveProcess.inShell(raftctl, "stty cols 0 rows 0; LC_ALL=C " + java + CLUSTER)) {
      enter(person, "raftctl put k café", "raftctl put k caf");
      person.expect("OK");
      enter(person, "clear", "clear");
      enter(person, "incr n", "1");
      String endpoints = raftctl.description("local").endpoints();
      assertThat(raftctl.run("get", "k", "-e", endpoints).out()).isEqualTo("café\n");
      leave(person);
      assertThat(person.screen()).doesNotContain("unknown", "Exception");
    }
  }

  @Test
  void secondTerminalUsesTheClusterOfItsFolder() throws Exception {
    // The commands below try the default address, where the developer's own node may run.
    try (ServerSocket _ = defaultPort()) {
      // The port is free.
    } catch (BindException e) {
      Assumptions.abort("a program uses the default port");
    }
    try (InteractiveProcess first =
        InteractiveProcess.onTerminal(raftctl, "local-cluster", "-n", "1")) {
      enter(first, "put k shown", "OK");

      try (InteractiveProcess second = InteractiveProcess.onTerminal(raftctl, "get", "k")) {
        second.expect("using the local cluster in ");
        second.expect("shown");
        assertThat(second.awaitEnd()).isZero();
      }
      try (InteractiveProcess second = InteractiveProcess.onTerminal(raftctl, "put", "k", "v")) {
        second.expect("using the local cluster in ");
        assertThat(second.awaitEnd()).isZero();
      }
      try (InteractiveProcess second = InteractiveProcess.onTerminal(raftctl, "prompt")) {
        enter(second, "block 1", "1 blocked");
        enter(second, "heal", "healed");
        leave(second);
      }
      raftctl.run("get", "k", "--timeout", "1s").assertExit(3); // A script.
      try (ScriptedNode _ =
              ScriptedNode.start(defaultPort(), _ -> ScriptedNode.error(403, "denied"));
          InteractiveProcess second = InteractiveProcess.onTerminal(raftctl, "get", "k")) {
        second.expect("it is denied");
        assertThat(second.awaitEnd()).isNotZero();
        assertThat(second.screen()).doesNotContain("using the local cluster");
      }
      assertThat(raftctl.run("kill", "1").out()).isEqualTo("killed 1\n");
      leave(first);
    }
  }

  private static ServerSocket defaultPort() throws IOException {
    return new ServerSocket(Endpoints.DEFAULT.port(), 50, InetAddress.getLoopbackAddress());
  }

  @Test
  void typedQuitIsNoErrorIfTheResultGoesToAFile() throws Exception {
    try (InteractiveProcess person =
        InteractiveProcess.inShell(raftctl, SIZE + LAUNCHER + " learn -o json >result")) {
      person.type("quit\r");
      assertThat(person.awaitEnd()).isZero();
      assertThat(person.screen()).doesNotContain("unfinished");
    }
    assertThat(folder.resolve("result")).content().contains("\"task\":\"open\"");
  }

  /// A Java that takes itself for another system makes no use of /proc.
  @Test
  void anotherSessionEndsAPauseWithoutProc() throws Exception {
    raftctl.run("local-cluster", "--detach", "-n", "1").assertExit(0);
    try {
      long node = raftctl.description("local").nodes().getFirst().process().pid();
      assertThat(attachWithoutProc("pause 1")).isEqualTo("paused 1\n");
      assertThat(ProcessTable.isStopped(node)).contains(true);
      assertThat(attachWithoutProc("resume 1")).isEqualTo("resumed 1\n");
      assertThat(ProcessTable.isStopped(node)).contains(false);
    } finally {
      raftctl.run("local-cluster", "stop", "local");
    }
  }

  private String attachWithoutProc(String line) throws Exception {
    return raftctl
        .order("local-cluster", "attach")
        .with("RAFTCTL_JAVA_OPTS", "-Dos.name=Other")
        .reading(line + "\n")
        .run()
        .out();
  }
}
