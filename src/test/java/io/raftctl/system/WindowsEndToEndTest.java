package io.raftctl.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import io.raftctl.testing.Soak;
import java.io.IOException;
import java.io.InputStream;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Runs the jar on a JDK for Windows, under Wine. `.ci/smoke` and the tour try the other commands.
/// `.ci/soak systems` installs Wine, and sets the variable.
@EndToEnd
@Soak
@EnabledIfEnvironmentVariable(named = "RAFTCTL_TEST_SYSTEMS", matches = "required")
class WindowsEndToEndTest {
  private static final Path BASE = Path.of(System.getProperty("raftctl.basedir"));
  private static final Duration RUN_MAX = Duration.ofMinutes(4);

  @TempDir private Path folder;

  private Order windows(String... arguments) {
    Stream<String> words = Stream.concat(Stream.of(BASE + "/.ci/windows"), Stream.of(arguments));
    return Order.of(folder, words.toArray(String[]::new)).with("LC_ALL", "C.UTF-8");
  }

  @Test
  void batchFileBuildsTheJarOnceAndPassesOnTheExitCode() throws Exception {
    Path clone = Files.createDirectories(folder.resolve("a clone/dist")).getParent();
    Files.copy(BASE.resolve("dist/raftctl.cmd"), clone.resolve("dist/raftctl.cmd"));
    Files.createFile(clone.resolve("pom.xml"));
    Files.writeString(
        clone.resolve("mvnw.cmd"), "@copy %RAFTCTL_TEST_JAR% \"%~dp0dist\\raftctl.jar\"\r\n");

    ProcessRun first =
        windows("--wine", "cmd", "/c", "a clone\\dist\\raftctl.cmd", "version").run(RUN_MAX);
    ProcessRun second =
        windows("--wine", "cmd", "/c", "a clone\\dist\\raftctl.cmd", "nothing").run(RUN_MAX);

    first.assertExit(0);
    assertThat(first.err()).contains("building raftctl");
    assertThat(first.out()).startsWith("raftctl ");
    second.assertExit(2);
    assertThat(second.err()).contains("unknown command 'nothing'").doesNotContain("building");
  }

  @Test
  void sessionServesItsWebUiAndKeepsArgumentsThatJavaWouldChange() throws Exception {
    Path out = folder.resolve("out");
    Process session =
        windows("local-cluster", "-n", "1", "--base-port", "7601")
            .start(out, folder.resolve("err"));
    try (Writer lines = session.outputWriter()) {
      lines.append("put ready yes\n").flush();
      Await.until("the cluster runs", RUN_MAX, () -> Files.readString(out).contains("OK"));
      assertThat(get("8601/")).contains("<html");

      windows("put", "text", "日本 ł", "-e", "127.0.0.1:7601").run(RUN_MAX).assertExit(0);
      windows("put", "star", "*", "-e", "127.0.0.1:7601").run(RUN_MAX).assertExit(0);
      assertThat(get("7601/kv/text")).isEqualTo("日本 ł");
      assertThat(get("7601/kv/star")).isEqualTo("*");
    } finally {
      Await.until("the session has ended", () -> !session.isAlive());
    }
    assertThat(session.exitValue()).isZero();
  }

  private static String get(String portAndPath) throws IOException {
    try (InputStream body = URI.create("http://127.0.0.1:" + portAndPath).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }

  @Test
  void testRaftJudgesAProgram() throws Exception {
    windows("test-raft", "--new", "java").run(RUN_MAX).assertExit(0);
    Files.writeString(folder.resolve("node.cmd"), "@%JAVA_HOME%\\bin\\java -cp . MyRaft\r\n");
    String javac = System.getProperty("java.home") + "/bin/javac";
    Order.of(folder, javac, "--release", "24", "MyRaft.java").run().assertExit(0);

    ProcessRun run = windows("test-raft", "--", "node").run(RUN_MAX);

    run.assertExit(1); // The handlers of the starter file are empty.
    assertThat(run.out()).contains("leader");
  }

  @Test
  void missingFeaturesAreRefusedWithAnAlternative() throws Exception {
    ProcessRun signal =
        windows("lock", "a", "--on-lost", "signal:HUP", "--", "hostname").run(RUN_MAX);
    signal.assertExit(2);
    assertThat(signal.err()).contains("signals do not exist on Windows; use kill or ignore");

    ProcessRun packets = windows("node", "--packets").run(RUN_MAX);
    packets.assertExit(2);
    assertThat(packets.err()).contains("packets can be blocked only on Linux; leave out --packets");
  }

  @Test
  void missingProgramIsReportedBeforeANodeStarts() throws Exception {
    ProcessRun run = windows("local-cluster", "-n", "1", "--exec", "no-such-program").run(RUN_MAX);
    run.assertExit(6);
    assertThat(run.err()).contains("the program 'no-such-program' cannot be run");
  }

  /// Wine stores an ACL as the file's permissions, with the administrators as its group. Without an
  /// ACL, everyone could read the key.
  @Test
  void privateKeyGetsAnAclForItsOwner() throws Exception {
    windows("cert", "init").run(RUN_MAX).assertExit(0);

    try (Stream<Path> keys = Files.find(folder, 3, (file, _) -> file.toString().endsWith(".key"))) {
      assertThat(keys)
          .isNotEmpty()
          .allSatisfy(key ->
              assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                  .endsWith("---"));
    }
  }
}
