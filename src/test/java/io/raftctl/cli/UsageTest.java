package io.raftctl.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.ExitCode;
import io.raftctl.cli.Shell.Run;
import io.raftctl.cli.command.Subcommand;
import io.raftctl.cli.terminal.Console;
import io.raftctl.cli.terminal.Report;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each wrong command line is refused in one line, which also says what to do.
class UsageTest {
  private final Shell shell = new Shell(Map.of());

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "stauts                | unknown command 'stauts'; did you mean 'status'?",
        "frobnicate            | unknown command 'frobnicate'; see 'raftctl help'",
        "help stauts           | unknown command 'stauts'; did you mean 'status'?",
        "GET k                 | unknown command 'GET'; did you mean 'get'?",
        "?                     | unknown command '?'; did you mean 'help'?",
        "server                | unknown command 'server'; did you mean 'node'?",
        "set k v               | unknown command 'set'; did you mean 'put'?",
        "restart leader        | unknown command 'restart'; it works at the prompt of a local"
            + " cluster, which 'raftctl local-cluster attach' opens",
        "attach                | unknown command 'attach'; did you mean 'local-cluster attach'?",
        "get k --json          | get: unknown option '--json'; use -o json for JSON",
        "get k --write-out=json | get: unknown option '--write-out=json'; use -o json for JSON",
        "get k --stale         | get: unknown option '--stale'; use --consistency stale",
        "get k --timout=5s     | get: unknown option '--timout=5s'; did you mean '--timeout'?",
        "-o json               | the command is missing",
        "--prefix get k        | only client options, such as -e, may come before",
        "status --wach         | status: unknown option '--wach'; did you mean '--watch'?",
        "put k -v              | put: unknown option '-v'; put -- before arguments that start with"
            + " '-'",
        "put k --value         | put: unknown option '--value'; put -- before arguments that start"
            + " with '-'",
        "put -- k -v x         | put: unexpected argument 'x'",
        "status x              | status: unexpected argument 'x'; see 'raftctl status --help'",
        "put k                 | put: missing required parameter: 'V'; see 'raftctl put --help'",
        "get                   | get: missing required parameter: 'K'; see 'raftctl get --help'",
        "submit                | submit: missing required parameter: 'COMMAND'",
        "status --timeout      | status: missing required parameter for option '--timeout'",
        "status --timeout 5    | status: --timeout: '5' is not a duration from 1ms to 10m",
        "status --timeout -1s  | status: --timeout: '-1s' is not a duration from 1ms to 10m",
        "status --timeout 11m  | status: --timeout: '11m' is not a duration from 1ms to 10m",
        "status --timeout 0s   | status: --timeout: '0s' is not a duration from 1ms to 10m",
        "status -o xml         | status: --output: 'xml' is not a format; use text or json",
        "status -e nowhere     | -e: 'nowhere' is not HOST:PORT, such as 127.0.0.1:8080 or"
            + " [::1]:8080; see 'raftctl status --help'",
        "status -e ,           | -e names no endpoint; leave it out, or give HOST:PORT",
        "torture -e ,          | -e names no endpoint; leave it out, or give HOST:PORT",
        "status --watch --watch | status: option '--watch' should be specified only once",
        "log --from x          | log: invalid value for option '--from': 'x' is not a whole number",
        "log --from 0          | --from must be 1 or more, not 0",
        "log dumb              | log: unknown action 'dumb'; use dump, verify or diff",
        "log dump              | log dump needs exactly one directory or running node",
        "log verify            | log verify needs a directory or a running node",
        "log diff a/b a/b      | log diff needs two or more different directories",
        "recover --from x      | recover needs --from and --as",
        "recover --from x --as a/b --dry-run | 'a/b' is not a node id",
        "block                 | block needs either nodes, or both --from and --to",
        "block 1 --from 1      | block needs either nodes, or both --from and --to",
        "unblock               | unblock needs either nodes or --all, or both --from and --to",
        "unblock --from 1      | unblock needs either nodes or --all, or both --from and --to",
        "unblock --all 1       | unblock needs either nodes or --all, or both --from and --to",
        "scenario frobnicate   | scenario: unknown action 'frobnicate'; use run, ls or show",
        "member add            | 'member add' needs ID=HOST:PORT",
        "member add 4=x        | 'x' is not an address, such as 127.0.0.1:8080; see",
        "member add 4=a:1 4=b:1 | 'member add' names a node twice; name each id once",
        "member replace 2 4=x  | 'x' is not an address, such as 127.0.0.1:8080; see",
        "explain node          | explain node needs the id of a node",
        "elect e --observe --ttl 5s | --observe does not take --value, --ttl, --on-lost",
        "completion tcsh       | completion: unknown shell 'tcsh'; use bash, zsh or fish",
        "node --id a/b         | --id: 'a/b' is not a node id",
        "node --listen x       | --listen: 'x' is not an address",
        "node --peers 1        | --peers: '1' is not ID=HOST:PORT",
        "node --peers ,        | --peers names no node; leave it out for a cluster of one node",
        "node --join=          | --join names no node; leave it out for a cluster of one node",
        "node --peers 1=a:1,, | --peers: '' is not ID=HOST:PORT",
        "node --peers 1=a:1,1=b:2, | --peers: node 1 is listed twice",
        "node --id 4 --peers 1=a:1,2=b:1 | node 4 is not among the --peers 1, 2; add it"
            + " there, or add --listen HOST:PORT",
        "node --heartbeat 5    | --heartbeat: '5' is not a duration",
      })
  void wrongUsageIsReportedInOneLineWithAHint(String line, String message) {
    Run run = shell.run(line.split(" +"));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }

  /// A script may use a variable that is not set.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "node --data-dir=      | node: --data-dir: the name is empty; name a directory",
        "local-cluster --data= | local-cluster: --data: the name is empty; name a directory",
        "recover --from=       | recover: --from: the name is empty; name a directory",
        "simulate --seed 1 --report= | simulate: --report: the name is empty; name a file",
        "simulate --seed 1 --trace= | simulate: --trace: the name is empty; name a file",
        "simulate --history=   | simulate: --history: the name is empty; name a file",
        "scenario run x --report= | scenario: --report: the name is empty; name a file",
        "scenario run x --trace= | scenario: --trace: the name is empty; name a file",
        "torture --report=     | torture: --report: the name is empty; name a file",
        "torture --history=    | torture: --history: the name is empty; name a file",
        "explain --from=       | explain: --from: the name is empty; name a file",
        "put k --file=         | put: --file: the name is empty; name a file",
        "local-cluster --restore= | local-cluster: --restore: the name is empty; name a file",
        "local-cluster --script= | local-cluster: --script: the name is empty; name a file",
      })
  void emptyNameIsRefused(String line, String message) {
    wrongUsageIsReportedInOneLineWithAHint(line, message);
  }

  /// The last argument is empty.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "local-cluster ls      | local-cluster: the argument CLUSTER is empty",
        "local-cluster attach  | local-cluster: the argument CLUSTER is empty",
        "local-cluster stop    | local-cluster: the argument CLUSTER is empty",
        "local-cluster rm      | local-cluster: the argument CLUSTER is empty",
        "member promote        | member: unexpected argument ''",
        "member remove 2       | member: unexpected argument ''",
        "log verify            | log: unexpected argument ''",
        "snapshot ls           | snapshot: the argument FILE is empty",
        "scenario run          | scenario: the argument FILE is empty",
        "check                 | check: the argument HISTORY is empty",
        "man-pages             | man-pages: the argument DIR is empty",
        "lock                  | lock: the argument NAME is empty",
        "elect --observe       | elect: the argument NAME is empty",
        "watch                 | the key is empty; name a key, or add --prefix for all keys",
      })
  void emptyArgumentIsRefused(String line, String message) {
    Run run = shell.run((line + " ").split(" ", -1));

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.err()).startsWith("raftctl: " + message).hasLineCount(1);
  }

  @Test
  void directoryInPlaceOfASnapshotIsReported() {
    Run run = shell.run("snapshot", "verify", ".");

    assertThat(run.code()).isEqualTo(ExitCode.FAILED);
    assertThat(run.err()).isEqualTo("raftctl: . is a directory; give a snapshot file\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-o JSON", "-oJson", "-o=json", "--output json", "--output=JSON"})
  void wrongUsageIsReportedInTheWantedFormat(String format) {
    assertThat(shell.run(("status --wach " + format).split(" ")).error())
        .containsEntry("code", "usage");
  }

  @Test
  void wordThatIsNoOptionSelectsNoFormat() {
    assertThat(shell.run("status", "--wach", "json").err()).startsWith("raftctl: ");
  }

  @Test
  void wrongUsageIsReportedInJson() {
    Run run = shell.run("status", "--wach", "-o", "json");

    assertThat(run.error())
        .isEqualTo(
            Map.of(
                "code",
                "usage",
                "message",
                "status: unknown option '--wach'",
                "hint",
                "did you mean '--watch'?"));
  }

  @Test
  void refusedSettingsHaveAHint() {
    assertThat(shell.run("node", "--cluster", "a b", "-o", "json").error())
        .isEqualTo(
            Map.of(
                "code",
                "usage",
                "message",
                "'a b' is not a cluster id",
                "hint",
                "use 1 to 64 letters, digits, '.', '_' or '-'"));
    assertThat(shell.run("node", "--packets", "-o", "json").error())
        .containsEntry("message", "--packets needs --faults")
        .containsEntry("hint", "add --faults, or leave out --packets");
    assertThat(
            shell.run("node", "--insecure", "--listen", "203.0.113.1:8080", "-o", "json").error())
        .containsEntry("code", "failed")
        .containsEntry("hint", "give --listen an address of this host");
    assertThat(shell.run("node", "--id", "4", "--peers", "1=a:1", "-o", "json").error())
        .containsEntry("hint", "add it there, or add --listen HOST:PORT");
    assertThat(shell.run("node", "--id", "a/b", "-o", "json").error().getString("hint"))
        .isNotEmpty();
  }

  @Test
  void wrongVariableIsNamed() {
    assertThat(new Shell(Map.of("RAFTCTL_FAULTS", "maybe")).run("node").err())
        .isEqualTo(
            "raftctl: RAFTCTL_FAULTS: 'maybe' is not yes or no; see 'raftctl node --help'\n");
    assertThat(new Shell(Map.of("RAFTCTL_ENDPOINTS", "x")).run("status").err())
        .startsWith("raftctl: RAFTCTL_ENDPOINTS: 'x' is not HOST:PORT");
  }

  /// For example, `RAFTCTL_JOIN="$A,$B"` gives such a list if neither variable is set.
  @ParameterizedTest
  @ValueSource(strings = {"RAFTCTL_PEERS", "RAFTCTL_JOIN"})
  void variableWithoutANodeIsRefused(String variable) {
    Run run = new Shell(Map.of(variable, ",")).run("node", "--id", "a/b"); // Never starts.

    assertThat(run)
        .isEqualTo(
            new Run(
                ExitCode.USAGE,
                "",
                "raftctl: "
                    + variable
                    + " names no node; leave it out for a cluster of one node\n"));
  }

  private static Duration fail(String text) {
    throw new IllegalStateException(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--good", "--broken"})
  void internalErrorIsNotWrongUsage(String option) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(err, false, UTF_8);
    Console console =
        new Console(InputStream.nullInputStream(), stream, stream, Map.of(), Path.of(""));
    Subcommand broken =
        new Subcommand() {
          {
            syntax.option("--good", "WORD", "A word.");
            syntax.duration("--broken", "A time.", UsageTest::fail);
          }

          @Override
          protected String help() {
            return "Fail.";
          }

          @Override
          public ExitCode run(Report report) {
            throw new IllegalArgumentException("a list is empty");
          }
        };

    assertThat(new Raftctl(console).run("version", broken, List.of(option, "1s")))
        .isEqualTo(ExitCode.FAILED);
    assertThat(err.toString(UTF_8)).startsWith("raftctl: internal error: ").hasLineCount(1);
  }

  @Test
  void missingCommandPrintsTheHelp() {
    Run run = shell.run();

    assertThat(run.code()).isEqualTo(ExitCode.USAGE);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("Usage: raftctl COMMAND", "'raftctl help'").hasLineCount(17);
  }

  @Test
  void helpForATopicShowsItsCommand() {
    assertThat(shell.run("help", "queue").out()).contains("--max-attempts", "docs/use/queue.md");
  }

  @Test
  void firstScreenOfTheHelpHasTheFirstCommandsAndASession() {
    List<String> screen = shell.run("--help").out().lines().limit(20).map(String::strip).toList();

    assertThat(screen.stream().map(line -> line.split(" ")[0]))
        .containsSubsequence("local-cluster", "node", "submit", "status", "block");
    assertThat(screen).filteredOn(line -> line.matches("raftctl [a-z-]+( [^,]*)?")).hasSize(3);
  }

  static Stream<String> commands() {
    return Subcommands.names().stream();
  }

  @ParameterizedTest
  @MethodSource("commands")
  void eachCommandHasHelp(String name) {
    Run run = shell.run(name, "--help");

    assertThat(run.code()).isEqualTo(ExitCode.DONE);
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains("\nUsage: raftctl " + name + " ", "--help", "-o");
    assertThat(run.out().lines())
        .hasSizeLessThanOrEqualTo(40)
        .allMatch(it -> it.length() <= 100, "fits 100 columns");
    assertThat(run.out().lines().findFirst().orElseThrow())
        .hasSizeLessThanOrEqualTo(80)
        .endsWith(".");
    // The glossary follows if the name is a word of Raft too.
    assertThat(shell.run("help", name).out().split("\nIn Raft:\n", -1)[0]).isEqualTo(run.out());
    assertThat(shell.run("help").out()).containsPattern("(?m)^  " + name + " ");
  }

  @Test
  void overviewFitsAUsualTerminal() {
    assertThat(shell.run("--help").out().lines()).allMatch(it -> it.length() <= 80);
  }

  @Test
  void versionIsOneLine() {
    for (List<String> line : List.of(List.of("version"), List.of("--version"), List.of("-V"))) {
      Run run = shell.run(line.toArray(String[]::new));
      assertThat(run.out()).matches("raftctl \\S+ \\(.*\\)\n");
      assertThat(run.err()).isEmpty();
    }
    assertThat(shell.run("version", "-o", "json").json())
        .containsKeys("version", "commit", "java", "aotCache");
  }
}
