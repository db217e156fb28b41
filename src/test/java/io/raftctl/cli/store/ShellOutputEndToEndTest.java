package io.raftctl.cli.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.testing.Await;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NodeProcesses;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.Soak;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Commands with real terminals, pipes and signals.
@EnabledOnOs(OS.LINUX)
@EndToEnd
@LongRun
class ShellOutputEndToEndTest {
  @TempDir private static Path folder;
  private static OneNodeStore store;
  private static NodeProcesses shell;

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(folder);
    shell = new NodeProcesses(folder, List.of(store.address().toString()));
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  @Test
  void terminalGetsEscapesAndAPipeTheExactBytes() throws Exception {
    shell.run("put", "t/\033[2J", "\u009b1m").assertExit(0);
    String commands = "$RAFTCTL du t/; $RAFTCTL keys t/; $RAFTCTL get t/ --prefix";

    ProcessRun terminal = shell.script("script -qec '" + commands + "' /dev/null").run();

    assertThat(terminal.out())
        .doesNotContain("\033", "\u009b")
        .containsSubsequence("t/\\u001b[2J", "t/\\u001b[2J", "t/\\u001b[2J", "\\u009b1m");
    assertThat(shell.script("$RAFTCTL get t/ --prefix").run().out())
        .isEqualTo("\"t/\033[2J\" \u009b1m\n");
  }

  private static List<String> atTerminal(int columns, String arguments) throws Exception {
    String commands = "stty cols " + columns + "; $RAFTCTL " + arguments;
    return shell.script("script -qc '" + commands + "' /dev/null").run().out().lines().toList();
  }

  @ParameterizedTest
  @CsvSource({
    "80, status, REACHABLE",
    "66, status, REACHABLE",
    "80, help get, --max-attempts",
    "80, node --help, --peers"
  })
  void tablesAndHelpFitTheTerminal(int columns, String arguments, String word) throws Exception {
    assertThat(atTerminal(columns, arguments))
        .anyMatch(line -> line.contains(word))
        .allMatch(line -> line.length() <= columns);
  }

  @Test
  void textThatIsNoCommandGetsOneMessageAtATerminal() throws Exception {
    assertThat(atTerminal(80, "submit hello"))
        .singleElement()
        .asString()
        .contains("is in the log at index", "put KEY VALUE");
  }

  @Test
  void waitingTakeEndsWithItsReader() throws Exception {
    ProcessRun run =
        shell.script("{ $RAFTCTL get w/ --prefix --take --wait 1d; echo $? >&2; } | true").run();

    assertThat(run.err()).contains("nothing was taken").endsWith("\n6\n");
  }

  /// A node ends a reply of which its client takes nothing for 30 seconds.
  @Test
  @Soak
  void exportAndSnapshotOutlastAReaderThatPauses() throws Exception {
    String keys =
        IntStream.range(0, 2000)
            .mapToObj(key -> "K" + key + "=" + "v".repeat(10_000) + "\n")
            .collect(Collectors.joining());
    assertThat(store.shell.reading(keys).run("import", "--prefix", "big/").err()).isEmpty();

    ProcessRun run =
        shell
            .script(
                """
                $RAFTCTL snapshot save - | { sleep 70; cat >/dev/null; } &
                $RAFTCTL export big/ | { sleep 70; wc -l; }
                wait
                """)
            .run(Duration.ofMinutes(5));

    assertThat(run).isEqualTo(new ProcessRun(0, "2000\n", ""));
  }

  @Test
  void jobStaysIfItsCommandAnswersASignalWithSuccess() throws Exception {
    shell.run("put", "s/1", "job").assertExit(0);
    String job = "trap 'exit 0' TERM; touch runs; sleep 600 & wait";
    Process worker =
        shell
            .command("get", "s/", "--prefix", "--take", "--", "sh", "-c", job)
            .start(folder.resolve("out"), folder.resolve("err"));
    Await.until("the job runs", () -> Files.exists(folder.resolve("runs")));

    worker.destroy();

    assertThat(worker.waitFor()).isEqualTo(143);
    assertThat(shell.run("get", "s/", "--prefix").out().lines())
        .filteredOn(line -> !line.startsWith("s/1/.attempts/"))
        .containsExactly("s/1 job");
  }
}
