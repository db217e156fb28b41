package io.raftctl.cli.testraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.grack.nanojson.JsonObject;
import io.raftctl.api.Json;
import io.raftctl.lab.testraft.sample.Bug;
import io.raftctl.lab.testraft.sample.SampleProgram;
import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `test-raft` with real processes.
@EndToEnd
@LongRun
class TestRaftEndToEndTest {
  private static final String INIT =
      "read -r line; echo"
          + " '{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}';"
          + " ";
  private static final String TO_ITSELF =
      "{\"src\":\"n0\",\"dest\":\"n0\",\"body\":{\"x\":\"%s\"}}";

  @TempDir private Path folder;

  private ProcessRun.Order order(String options, List<String> program) {
    List<String> words = new ArrayList<>(List.of(Launcher.PATH, "test-raft", "--data", "runs"));
    words.addAll(List.of((options + " --").split(" ")));
    words.addAll(program);
    return ProcessRun.Order.of(folder, words.toArray(String[]::new)).with(Launcher.environment());
  }

  private ProcessRun run(String options, List<String> program) throws Exception {
    return order(options, program).run(Duration.ofMinutes(8));
  }

  @Test
  @Soak
  void rightRaftPassesAllStages() throws Exception {
    ProcessRun run = run("-n 3 --durable -o json", SampleProgram.command(500));

    run.assertExit(0);
    assertThat(run.err()).isEmpty();
    assertThat(Json.objects(Json.object(run.out()), "stages"))
        .extracting(it -> it.get("name") + " " + it.get("verdict"))
        .containsExactly(
            "election pass",
            "replication pass",
            "partitions pass",
            "unreliable pass",
            "restarts pass");
  }

  @Test
  void failureNamesTheRuleItsProofAndItsLesson() throws Exception {
    ProcessRun run =
        order("-n 3 --open", SampleProgram.command(300, Bug.SECOND_VOTE))
            .with("BROWSER", "true")
            .run(Duration.ofMinutes(4));

    run.assertExit(1);
    assertThat(run.err()).isEmpty();
    assertThat(run.out())
        .startsWith("recognized   RequestVote (request_vote)")
        .contains(
            "gave a second vote",
            "Figure 2, RequestVote, rule 2",
            "voteGranted=true",
            "raftctl learn split-votes");
    // A command is not wrapped, so that it can be pasted.
    assertThat(run.out().lines().filter(it -> it.length() > 80))
        .singleElement()
        .asString()
        .startsWith("rerun        raftctl test-raft ");
    Path logs = folder.resolve(run.out().lines().toList().getLast().replaceFirst("logs +", ""));
    assertThat(logs.toFile().list()).contains("n0.log", "messages.log", "run.html");
  }

  @ParameterizedTest
  @MethodSource("misbehaviours")
  void misbehavingProgramGetsOneLine(String script, int exit, String expected) throws Exception {
    ProcessRun run = run("-n 1", List.of("sh", "-c", script));

    run.assertExit(exit);
    assertThat(run.err().lines())
        .singleElement()
        .asString()
        .startsWith("raftctl: n0 ")
        .contains(expected, "; ", "n0.log")
        .doesNotContain("\033");
  }

  static Stream<Arguments> misbehaviours() {
    String large =
        "x=$(head -c 500000 /dev/zero | tr '\\0' x); while :; do printf '"
            + TO_ITSELF
            + "\\n' $x; sleep 0.05; done";
    return Stream.of(
        Arguments.of("echo 'KeyError: 3' >&2; exit 7", 3, "ended with code 7 after 'KeyError: 3'"),
        Arguments.of(
            "printf 'thread main panicked at a.rs:3\\nnote: x\\n' >&2; exit 101",
            3,
            "panicked at a.rs:3"),
        Arguments.of(INIT + "printf '{%0200d,}\\n' 0; sleep 600", 1, "0,}'"),
        Arguments.of(
            "x=$(printf %1000000s); while :; do echo \"$x\"; done", 3, "exceeds 256 MiB in a run"),
        Arguments.of("sleep 600", 3, "did not answer 'init'"),
        Arguments.of(
            INIT + "printf '\\r\\n\\033[2Jhello\\n'; sleep 600",
            1,
            "line 3, which is not a JSON object"),
        Arguments.of(INIT + "echo '{}'; sleep 600", 1, "is not a message"),
        Arguments.of("printf '\\357\\273\\277'; " + INIT + "echo '{}'; sleep 600", 1, "line 2, "),
        Arguments.of(INIT + "printf '\\351\\n'; sleep 600", 1, "is not valid UTF-8 in line 2"),
        Arguments.of(INIT + "echo '{}{}'; sleep 600", 1, "from one thread at a time"),
        Arguments.of(
            INIT + "echo '{\"a\":" + "[".repeat(70) + "]".repeat(70) + "}'; sleep 600",
            1,
            "more than 64 levels"),
        Arguments.of(INIT + "read -r line; cat /dev/zero", 1, "exceeds 1 MiB"),
        Arguments.of(INIT + "read -r line; yes ''", 1, "exceeds 10,000 lines a second"),
        Arguments.of(INIT + large, 1, "16 MiB unread"),
        Arguments.of(INIT + "sleep 600", 1, "nor answered 'write"));
  }

  @ParameterizedTest
  @CsvSource({"'#!/bin/sh\r', carriage return", "#!/no/python, does not exist: /no/python"})
  void wrongFirstLineOfAScriptIsNamed(String line, String expected) throws Exception {
    Path script = Files.writeString(folder.resolve("mine"), line + "\ncat\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();

    ProcessRun run = run("-n 1", List.of("./mine"));

    run.assertExit(3);
    assertThat(run.err()).contains("#! line", expected);
  }

  @Test
  void failedStartOfJavaIsNoVerdict() throws Exception {
    order("-n 1", List.of("true")).with("RAFTCTL_JAVA_OPTS", "-Xmx1k").run().assertExit(6);
  }

  @Test
  void longLogKeepsItsEnd() throws Exception {
    // With long lines, the program ends well within the time limit of its start.
    String program = "(yes %s | head -c 100000000; echo last) >&2".formatted("x".repeat(4000));
    ProcessRun run = run("-n 1 -o json", List.of("sh", "-c", program));

    Path logs = folder.resolve(Json.object(run.out()).getString("logs"));
    assertThat(Files.readString(logs.resolve("n0.log")).endsWith("last\n")).isTrue();
    assertThat(Files.size(logs.resolve("n0.log")) + Files.size(logs.resolve("n0.log.old")))
        .isBetween(32L << 20, 64L << 20);
  }

  @Test
  void signalKeepsTheMessagesAndLeavesNoProcess() throws Exception {
    Process run =
        order(
                "-n 2",
                List.of(
                    "sh",
                    "-c",
                    "trap '' TERM; (setsid sleep 600 & echo $! >>pids); echo $$ >>pids; sleep 600"))
            .start(folder.resolve("out"), folder.resolve("err"));
    Path pids = folder.resolve("pids");
    Await.until(
        "both nodes run",
        Duration.ofMinutes(1),
        () -> Files.exists(pids) && Files.readAllLines(pids).size() == 4);

    run.destroy();
    run.waitFor();

    assertThat(folder.resolve("err"))
        .content()
        .containsPattern("interrupted; its messages are in .*raftctl-test-raft-.*seed was [0-9]+");
    try (Stream<Path> runs = Files.list(folder.resolve("runs"))) {
      assertThat(runs.findAny().orElseThrow().resolve("messages.log"))
          .content()
          .contains("n0 starts");
    }
    for (String pid : Files.readAllLines(pids)) {
      Await.until(
          "process " + pid + " is gone",
          Duration.ofSeconds(30),
          () -> ProcessHandle.of(Long.parseLong(pid)).flatMap(it -> it.info().command()).isEmpty());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"-n 10", "--stage restarts", "--stage x", "--new go", "--names names.txt"})
  void wrongOptionsStartNoProgram(String options) throws Exception {
    Files.writeString(
        folder.resolve("names.txt"), "term = epoch\r\nindex = i\r\n", StandardCharsets.UTF_16);

    ProcessRun run = run(options, List.of("touch", "started"));

    run.assertExit(2);
    assertThat(run.err().lines()).hasSize(1);
    assertThat(folder.resolve("started")).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"python, python3", "java, java", "go, go"})
  void starterRunsAndIsNeverOverwritten(String language, String tool) throws Exception {
    Assumptions.assumeTrue(
        ProcessRun.Order.of(folder, "sh", "-c", "command -v " + tool).run().exit() == 0,
        tool + " is not on the PATH");
    JsonObject written = Json.object(run("-o json --new " + language, List.of()).out());
    String program = written.getString("command").replaceFirst(".* -- ", "");
    // Without input it ends at once. The first run also fills the cache of Go's compiler.
    ProcessRun.Order.of(folder, program.split(" "))
        .with(Launcher.environment())
        .run(Duration.ofMinutes(5))
        .assertExit(0);

    ProcessRun run = run("-n 2 -o json", List.of(program.split(" ")));

    assertThat(Json.object(run.out()))
        .containsEntry("verdict", "fail")
        .containsEntry("rule", "election-timeout")
        .containsKeys("node", "message");
    run("--new " + language, List.of()).assertExit(6);
  }
}
