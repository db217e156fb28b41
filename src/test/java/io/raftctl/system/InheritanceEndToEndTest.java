package io.raftctl.system;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.cli.store.OneNodeStore;
import io.raftctl.testing.EndToEnd;
import io.raftctl.testing.Launcher;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Compares everything that a program inherits, with and without raftctl.
@EnabledOnOs(OS.LINUX)
@EndToEnd
@LongRun
class InheritanceEndToEndTest {
  /// Writes its inheritance to a file, a fact on each line. It reads its signals with built-in
  /// commands, before the shell changes them. Its exit code ends `watch` and the start of a node.
  private static final String PROBE =
      """
      #!/bin/sh
      for file in /proc/$$/fd/*; do
        [ ! -e "$file" ] || [ "$file" -ef "$0" ] || files="$files ${file##*/}"
      done
      while read -r name value; do
        case $name in Umask: | SigIgn: | SigBlk: | NSpgid: | NSsid: | Cpus_allowed:)
          echo "$name $value" ;;
        esac
      done </proc/$$/status >report
      for file in $files; do echo "file $file: $(readlink /proc/$$/fd/$file)" >>report; done
      exec >>report
      echo "directory: $(readlink /proc/$$/cwd)"
      echo "priority: $(nice)"
      cat /proc/$$/limits
      tr '\\0\\n' '\\n~' </proc/$$/cmdline | sed 's/^/argument: /'
      tr '\\0\\n' '\\n~' </proc/$$/environ
      exit 127
      """;

  /// Runs its arguments in an unusual state. The first one is `closed` for a closed standard input.
  private static final String CALLER =
      """
      umask 027
      ulimit -S -n 300
      greet() { echo hello; }
      export -f greet
      export LC_ALL=C key=k value=v command=c flags=f jar=j file=f OLDPWD=/nowhere empty=
      export latin=$'caf\\351' lines=$'one\\ntwo' JAVA_TOOL_OPTIONS=-XX:+UseParallelGC
      for i in 1 2 3; do export large$i="$(printf %0100000d $i)"; done
      exec 3</dev/null 9>>log 12</dev/random </dev/zero >>log 2>&1
      [ "$1" != closed ] || exec <&-
      shift
      run() {
        nice -n 1 env --ignore-signal=HUP,QUIT,PIPE,USR1 --block-signal=USR2,WINCH \\
          app.mode=test IFS=x OPTIND=7 "$@"
      }
      eval "run $1"
      mv report direct
      eval "run $2"
      """;

  private static final String COMMAND = "./probe $'caf\\351' '' 'a b' @probe -e";
  private static final String SCRIPT = "'exec ./probe'";

  private static final String OF_LOCKS = "RAFTCTL_(COMMAND|FENCE|LOCK_KEY)=.*";
  private static final String PIPES = "RAFTCTL_NODE=.*|file [012]:.*";

  @TempDir private static Path data;
  private static OneNodeStore store;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws Exception {
    store = new OneNodeStore(data);
    store.shell().run("put", "k", "v", "--if-absent");
    store.shell().run("put", "jobs/1", "v");
  }

  @AfterAll
  static void stop() {
    store.close();
  }

  /// @param differences the facts that the manual names as different
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      value = {
        "lock a --; open; " + OF_LOCKS,
        "elect b --; closed; " + OF_LOCKS,
        "get jobs/ --prefix --take --; open; " + OF_LOCKS + "|RAFTCTL_JOB_.*|file 0:.*",
        "watch k --from 2 --; open; RAFTCTL_(COMMAND|WATCH_.*)=.*|file 0:.*",
        "with-cluster -n 1 --; open;"
            + " (RAFTCTL_(COMMAND|CLUSTER_DIR|ENDPOINTS)|ETCDCTL_(ENDPOINTS|API))=.*",
        "node --listen 127.0.0.1:0 --http 127.0.0.1:0 --data-dir d --exec; open; " + PIPES
      })
  void programInheritsTheStateOfTheCaller(String raftctl, String input, String differences)
      throws Exception {
    Path probe = Files.writeString(folder.resolve("probe"), PROBE);
    Files.setPosixFilePermissions(probe, PosixFilePermissions.fromString("rwx------"));
    boolean isScript = raftctl.endsWith("--exec");
    String direct = isScript ? "sh -c " + SCRIPT : COMMAND;
    String indirect = "\"$RAFTCTL\" " + raftctl + " " + (isScript ? SCRIPT : COMMAND);

    ProcessRun run =
        Order.of(folder, "bash", "-c", CALLER, "bash", input, direct, indirect)
            .with(Launcher.environment())
            .with("RAFTCTL", Launcher.PATH)
            .with("RAFTCTL_ENDPOINTS", store.address().toString())
            .with("XDG_STATE_HOME", folder.resolve("state").toString())
            .run();

    assertThat(folder.resolve("report")).as("%s%n%s", run, facts("log", "")).exists();
    List<String> expected = facts("direct", differences);
    List<String> found = facts("report", differences);
    assertThat(expected).contains("Umask: 0027", "file 12: /dev/random", "LC_ALL=C", "latin=café");
    assertThat(found.stream().filter(it -> !expected.contains(it))).as("added").isEmpty();
    assertThat(expected.stream().filter(it -> !found.contains(it))).as("missing").isEmpty();
    assertThat(found).as("the order").isEqualTo(expected);
  }

  private List<String> facts(String file, String except) throws Exception {
    return Files.readAllLines(folder.resolve(file), ISO_8859_1).stream()
        .filter(line -> !line.matches(except))
        .map(line -> line.replaceAll("0{100000}|0{99999}", "0…"))
        .toList();
  }
}
