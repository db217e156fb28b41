package io.raftctl.cli.scenario;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import io.raftctl.lab.scenario.BuiltInScenarios;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.NeedsDevFull;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/// Runs scripts on simulated clusters, including the scenarios that come with raftctl.
class ScenarioCommandTest {
  @TempDir private Path folder;

  static List<String> stories() throws IOException {
    return BuiltInScenarios.all().stream().map(BuiltInScenarios.Story::name).toList();
  }

  private Shell shell() {
    return new Shell(InputStream.nullInputStream(), Map.of(), folder);
  }

  private Run script(String... lines) {
    return shell().reading(String.join("\n", lines)).run("scenario", "run", "-");
  }

  @ParameterizedTest
  @MethodSource("stories")
  void builtInScenarioPassesAndIsRepeatable(String story) {
    Run run = shell().run("scenario", "run", story, "--trace", "one.txt");
    assertThat(run.err()).as(run.out()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(shell().run("scenario", "run", story, "--trace", "two.txt").out())
        .isEqualTo(run.out());
    assertThat(folder.resolve("two.txt")).hasSameTextualContentAs(folder.resolve("one.txt"));
  }

  /// The seed determines the delays of messages and syncs. The result does not depend on them.
  @ParameterizedTest
  @MethodSource("stories")
  @LongRun
  void builtInScenarioPassesWithOtherSeeds(String story) {
    String text = shell().run("scenario", "show", story).out();
    for (int seed = 2; seed <= 8; seed++) {
      assertThat(script("seed " + seed, text).code()).as("seed " + seed).isEqualTo(ExitCode.DONE);
    }
  }

  /// A scenario also checks results, not only that its lines run.
  @ParameterizedTest
  @MethodSource("stories")
  void builtInScenarioHasExpectations(String story) {
    assertThat(shell().run("scenario", "show", story).out().lines())
        .filteredOn(line -> line.startsWith("expect "))
        .hasSizeGreaterThanOrEqualTo(3);
  }

  @Test
  void listsTheBuiltInScenarios() throws Exception {
    Run run = shell().run("scenario", "ls");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out().lines().takeWhile(line -> !line.isEmpty())).hasSize(stories().size());
    assertThat(run.out()).contains("figure-8", "Two candidates split the votes");
    assertThat(shell().run("scenario", "ls", "-o", "json").out().lines())
        .hasSize(stories().size())
        .allMatch(line -> line.startsWith("{\"name\":\""));
  }

  @Test
  void writesAPageOfEachScenario() throws Exception {
    Run run = shell().run("scenario", "ls", "--pages", "new/pages");

    assertThat(run.err()).isEmpty();
    assertThat(run.out().lines()).hasSize(stories().size());
    for (String story : stories()) {
      String page = Files.readString(folder.resolve("new/pages").resolve(story + ".html"));
      assertThat(run.out()).contains("wrote new/pages/" + story + ".html: ");
      assertThat(page)
          .contains("\"title\":\"" + BuiltInScenarios.named(story).title())
          .contains("\"what\":\"says\"");
    }
  }

  @Test
  void refusesPagesWhereNoneCanBeWritten() throws Exception {
    Files.writeString(folder.resolve("file"), "mine");
    Run file = shell().run("scenario", "ls", "--pages", "file");
    assertThat(file.err())
        .isEqualTo(
            "raftctl: cannot write pages to file: it is not a directory; choose another one\n");
    assertThat(file.code()).isEqualTo(ExitCode.FAILED);
    assertThat(folder.resolve("file")).hasContent("mine");

    assertThat(shell().run("scenario", "ls", "--pages", "").code()).isEqualTo(ExitCode.USAGE);
    assertThat(shell().run("scenario", "run", "figure-8", "--pages", "x").code())
        .isEqualTo(ExitCode.USAGE);
    assertThat(folder).isDirectoryNotContaining("glob:**.html");
  }

  @Test
  void shownScenarioCanBeChangedAndRun() throws Exception {
    String text = shell().run("scenario", "show", "stale-leader").out();
    Files.writeString(
        folder.resolve("mine.raft"), text.replace("expect majority", "expect minority"));
    Run run = shell().run("scenario", "run", "mine.raft");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.err())
        .contains("raftctl: mine.raft, line ", "the output of 'get x' does not contain 'minority'");
  }

  @Test
  void clientCommandsPrintTheSameAsInAShell() {
    Run run =
        script(
            "put k 'a b'",
            "get k",
            "cas k x y",
            "expect exit 1",
            "incr n 5",
            "keys",
            "del k",
            "get k",
            "expect exit 1");
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).isEqualTo("OK\na b\na b\n5\nk\nn\nOK\nraftctl: there is no key 'k'\n");
  }

  @Test
  void wordsAndOptionsAreParsedAsInAShell() {
    Run run =
        script(
            "put k -- -x",
            "get k",
            "incr n -5",
            "put --timeout=1s k ' # no comment'  # a comment",
            "get k",
            "put k -",
            "get k",
            "put k -x",
            "get k",
            "get none",
            "expect exit 1");
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out())
        .startsWith("OK\n-x\n-5\nOK\n # no comment\nOK\n-\nOK\n-x\n")
        .contains("no key 'none'");
  }

  @Test
  void addedNodeVotesAndRemovedNodeDoesNot() {
    Run run =
        script(
            "put k v",
            "add-node",
            "member ls",
            "kill 1 2",
            "put k w --timeout 500ms",
            "expect exit 4",
            "start all",
            "wait converged",
            "remove-node 1",
            "member ls",
            "expect not 1 voter",
            "put k w");
    assertThat(run.err()).doesNotContain("line ");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.out()).contains("added 4\n", "4   voter\n", "removed 1\n");
  }

  @Test
  void pausedLeaderIsReplaced() {
    Run run =
        script(
            "wait leader",
            "leader transfer 1",
            "pause 1",
            "sleep 3s",
            "status",
            "expect 1 paused",
            "expect not leader 1,",
            "resume 1",
            "wait converged",
            "status",
            "expect 1 follower");
    assertThat(run.err()).isEmpty();
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "frobnicate | 2 | no command 'frobnicate' for a simulated cluster",
        "kill 9 | 2 | there is no node '9'",
        "segment-bytes 4000 | 2 | '4000' is not a multiple of 512; use 3584",
        "nodes 9 | 2 | '9' is not a whole number from 1 to 7",
        "features none | 2 | 'none' is not a set of features",
        "wait | 2 | usage: wait",
        "wait leads 2 1ms | 1 | node 2 did not become the leader within 1ms",
        "rot 1 1 | 1 | node 1 is running; kill it first",
        "start 1 | 1 | node 1 is already running",
        "get | 2 | usage: get KEY",
        "put a b --color | 2 | no option --color here",
        "partition 1 2 3 | 2 | a partition needs two sides",
        "get none | 1 | there is no key 'none'",
        "change leader voters 1 99 | 2 | there is no node '99'",
        "change leader voters 1 learners 98 | 2 | there is no node '98'",
        "hand-over leader 9 | 2 | there is no node '9'",
        "disk 9 room | 2 | there is no node '9'",
        "disk 1 melt | 2 | usage: disk NODE full",
        "client 1 put k | 2 | usage: client C.N",
        "cut 1 > 1 | 2 | a node cannot be cut off from itself",
        "pause 1 5us | 2 | '5us' is not a time",
        "join 1 | 1 | not possible in the current state: join 1"
      })
  void invalidLineIsReported(String line, int code, String message) {
    Run run = script(line);
    assertThat(run.code().code()).isEqualTo(code);
    assertThat(run.err()).startsWith("raftctl: " + message);
  }

  @Test
  void examplesWithProcessesUseSuitableScenarios() throws Exception {
    String example = "raftctl scenario run ";
    List<String> stories =
        shell()
            .run("scenario", "--help")
            .out()
            .lines()
            .map(String::strip)
            .filter(line -> line.startsWith(example) && line.endsWith(" --processes"))
            .map(line -> line.substring(example.length()).split(" ")[0])
            .toList();
    assertThat(stories).isNotEmpty();
    for (String story : stories) {
      assertThat(BuiltInScenarios.named(story).processes()).as(story).isTrue();
    }
  }

  @Test
  void scriptMustBeUtf8() throws Exception {
    Files.write(folder.resolve("odd.raft"), new byte[] {'p', 'u', 't', ' ', (byte) 0xff});
    Run run = shell().run("scenario", "run", "odd.raft");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err())
        .startsWith("raftctl: odd.raft is not valid UTF-8 in line 1; ")
        .hasLineCount(1);
  }

  @Test
  void scriptMayHaveWindowsEncodings() throws Exception {
    String text = "\ufeffput a ü\r\n\r\nget a";
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      Files.write(folder.resolve("odd.raft"), text.getBytes(charset));
      assertThat(shell().run("scenario", "run", "odd.raft"))
          .as(charset.name())
          .isEqualTo(new Run(ExitCode.DONE, "OK\nü\n", ""));
    }
  }

  @Test
  void settingsMustComeFirst() {
    Run run = script("wait leader", "nodes 5");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).contains("the cluster has already started");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--trace", "--report"})
  void outputNeverOverwritesTheScript(String option) throws Exception {
    Path script = Files.writeString(folder.resolve("mine.raft"), "wait leader\n");
    Run run = shell().run("scenario", "run", "mine.raft", option, "./mine.raft");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + option + " would overwrite mine.raft");
    assertThat(script).hasContent("wait leader");
  }

  /// The page is written even if the run ends with an error.
  @Test
  @LongRun
  void pageHasTheTitleTheCommentsAndTheRun() throws Exception {
    Files.writeString(
        folder.resolve("mine.raft"),
        "# A <title>\n\nnodes 3\nput a 1\n# Now it\n# fails.\nkill leader\nget none\n");
    Run run = shell().run("scenario", "run", "mine.raft", "--report", "mine.html");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(Files.readString(folder.resolve("mine.html")))
        .contains("{\"title\":\"A \\u003ctitle>\",\"failure\":\"mine.raft, line 8 ended with")
        .containsSubsequence(
            "\"command\":\"put a 1\"",
            "\"what\":\"commits\"",
            "\"what\":\"says\",\"text\":\"Now it fails.\"",
            "\"what\":\"crashes\"",
            "\"command\":\"get none\"");
  }

  @Test
  void pageDoesNotAdviseToRepeatADeniedRequest() throws Exception {
    Files.writeString(folder.resolve("mine.raft"), "remove-node all\nexpect exit 5\n");
    Run run = shell().run("scenario", "run", "mine.raft", "--report", "mine.html");
    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(shell().run("explain", "request", "1", "--from", "mine.html").out())
        .contains("Exit code 5: ")
        .doesNotContain("safe to try again");
  }

  @Test
  void scriptThatStartsNoClusterLeavesNoPage() throws Exception {
    Files.writeString(folder.resolve("mine.raft"), "nodes 99\n");
    Run run = shell().run("scenario", "run", "mine.raft", "--report", "mine.html");
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(folder.resolve("mine.html")).doesNotExist();
  }

  @Test
  void unwritablePageIsReportedBeforeTheRun() {
    Run run = shell().run("scenario", "run", "split-vote", "--report", "none/page.html");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("none/page.html: there is no directory ").hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "run | 'scenario run' needs a script",
        "ls split-vote | 'scenario ls' takes no name",
        "run none | there is no file and no scenario 'none'",
        "play x | scenario: unknown action 'play'; use run, ls or show",
        "run split-vote --processes --trace t | --trace needs a simulated cluster",
        "run split-vote --processes --report p | --report needs a simulated cluster",
        "run split-vote --trace t --report t | --trace and --report name the same file",
        "run stale-leader --processes | 'stale-leader' runs on simulated nodes only"
      })
  void wrongArgumentsAreRefused(String arguments, String message) {
    Run run = shell().run(("scenario " + arguments).split(" ", -1));
    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }

  @Test
  void directoryIsRefusedAsAScript() throws Exception {
    Files.createDirectory(folder.resolve("d"));
    Run run = shell().run("scenario", "run", "d");
    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).startsWith("raftctl: cannot read d: ").hasLineCount(1);
  }

  /// `/dev/full` fails as a full disk does.
  @Test
  @NeedsDevFull
  void failedScriptDecidesTheExitCodeEvenIfThePageCannotBeWritten() {
    Shell reading = shell().reading("get none\n");
    Run run = reading.run("scenario", "run", "-", "--report", "/dev/full");
    assertThat(run.code()).isEqualTo(ExitCode.NEGATIVE);
    assertThat(run.err())
        .startsWith("raftctl: there is no key 'none'")
        .contains("\nraftctl: cannot write /dev/full: ");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"nodes 5  # as in the paper", "  nodes 5", "nodes\t'5'", "put 'a\nnodes 5"})
  void processesAreAsManyAsTheScriptNames(String script) {
    assertThat(BuiltInScenarios.nodes(script)).isEqualTo("5");
  }

  /// The script is passed on standard input, so no temporary copy of it can be left.
  @Test
  void processesGetTheLinesAsInput() throws Exception {
    List<String> received = new ArrayList<>();
    ScenarioCommand command =
        new ScenarioCommand((report, words) -> {
          received.add(String.join(" ", words));
          received.add(report.console().inputName());
          received.addAll(
              new BufferedReader(new InputStreamReader(report.console().in(), UTF_8))
                  .lines()
                  .toList());
          return ExitCode.DONE;
        });
    Files.writeString(folder.resolve("mine.raft"), "wait leader\nstatus\n");
    new CommandLine(command.spec("scenario")).parseArgs("run", "mine.raft", "--processes");
    Console console =
        new Console(InputStream.nullInputStream(), System.out, System.err, Map.of(), folder);
    assertThat(command.run(new Report(console, false))).isEqualTo(ExitCode.DONE);
    assertThat(received)
        .containsExactly(
            "local-cluster --ephemeral --nodes 3 --script -", "mine.raft", "wait leader", "status");
  }
}
