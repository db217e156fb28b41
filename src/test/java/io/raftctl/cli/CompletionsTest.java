package io.raftctl.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.raftctl.testing.GeneratedFile;
import io.raftctl.testing.LongRun;
import io.raftctl.testing.ProcessRun;
import io.raftctl.testing.ProcessRun.Order;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompletionsTest {
  private static final Path FOLDER =
      Path.of(System.getProperty("raftctl.basedir", "."), "completions");

  @ParameterizedTest
  @CsvSource({"bash, raftctl.bash", "zsh, _raftctl", "fish, raftctl.fish"})
  void committedScriptIsUpToDate(String shell, String file) throws IOException {
    String script = new Shell(Map.of()).run("completion", shell).out();
    GeneratedFile.check(FOLDER.resolve(file), script, "raftctl.reference");
  }

  @ParameterizedTest
  @CsvSource({
    "'check', 'a history;data'",
    "'snapshot verify', 'a history;data'",
    "'local-cluster --restore', 'a history;data'",
    "'node --ready-file', 'a history;data'",
    "'node --id', ''",
    "'node --tls-mode', 'accept;prefer;require'",
    "'cert issue --role', 'read;write;operate;break;metrics'",
    "'lease', 'grant;keepalive;revoke;ls'",
    "'get', 'a/1;a/2'",
    "'get -e other:1,other:2', 'other:1,other:2'",
    "'get --endpoints=other:1', 'other:1'",
    "'get --revision', ''",
    "'block', 'leader;follower;all;1;2'"
  })
  void bashCompletesFilesAndWords(String typed, String offered, @TempDir Path folder)
      throws Exception {
    Files.createFile(folder.resolve("a history"));
    Files.createDirectory(folder.resolve("data"));
    Path raftctl = Files.createDirectories(folder.resolve("data/bin")).resolve("raftctl");
    Files.writeString(
        raftctl,
        """
        #!/bin/sh
        [ -z "$RAFTCTL_ENDPOINTS" ] || exec echo "$RAFTCTL_ENDPOINTS"
        [ $1 = get ] && printf '%s\\n' a/1 a/2 'a$(>X)' 'a`>X`' 'a b' 'a;b' '*' -a =a é
        [ $1 = member ] && printf 'ID  ADDRESS\\n1   a:1\\n2   b:1\\n'
        :
        """);
    assertThat(raftctl.toFile().setExecutable(true)).isTrue();
    String script =
        """
        PATH=$PWD/data/bin:$PATH
        source "$0" && COMP_WORDS=(raftctl %s '') && COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        COMP_LINE='raftctl %s ' && unset RAFTCTL_ENDPOINTS
        _complete_raftctl && IFS=';' && echo "${COMPREPLY[*]}"
        """
            .formatted(typed.replaceAll("[=:]", " $0 "), typed); // As bash splits the line.
    Order bash = Order.of(folder, "bash", "-c", script, FOLDER.resolve("raftctl.bash").toString());
    assertThat(bash.run().out().strip().split(";")).containsExactlyInAnyOrder(offered.split(";"));
    assertThat(folder.resolve("X")).as("a key was run as a command").doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "'learn spl', split-votes",
    "'learn show figure', figure-8",
    "'learn my', my.raft",
    "'test-raft -- python3 my', 'compopt -o default'"
  })
  void bashCompletesLessonsAndLeavesTheArgumentsOfAProgramToItself(
      String typed, String offered, @TempDir Path folder) throws Exception {
    Files.createFile(folder.resolve("my.raft"));
    String script =
        """
        source "$0" && COMP_WORDS=(raftctl %s) && COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        compopt() { [ "$1" = +o ] || echo "compopt $*"; }
        _complete_raftctl && echo "${COMPREPLY[*]}"
        """
            .formatted(typed);
    Order bash = Order.of(folder, "bash", "-c", script, FOLDER.resolve("raftctl.bash").toString());
    assertThat(bash.run().out().strip()).isEqualTo(offered);
  }

  /// Types the line and Tab into an interactive shell, which then prints the completed line.
  @ParameterizedTest
  @CsvSource({
    "'learn spl', 'learn split-votes'",
    "'test-raft -- python3 my', 'test-raft -- python3 my.py'"
  })
  @LongRun
  void zshCompletesLessonsAndTheArgumentsOfAProgram(
      String typed, String completed, @TempDir Path folder) throws Exception {
    assumeThat(Path.of("/usr/bin/zsh")).as("zsh is installed").exists();
    Files.createFile(folder.resolve("my.py"));
    String script =
        """
        zmodload zsh/zpty && zpty shell zsh -f -i
        zpty -w shell "fpath=(${(q)1} \\$fpath); autoload compinit; compinit -u -D"
        zpty -w shell 'raftctl() { echo "$*" >completed; exit }'
        zpty -w shell "raftctl $2"$'\\t'
        zpty -r shell >/dev/null
        """;
    Order.of(folder, "zsh", "-fc", script, "zsh", FOLDER.toAbsolutePath().toString(), typed)
        .with("TERM", "xterm")
        .run();
    assertThat(folder.resolve("completed")).hasContent(completed);
  }

  @ParameterizedTest
  @CsvSource({"'learn spl', split-votes", "'test-raft -- python3 my', my.py"})
  void fishCompletesLessonsAndTheArgumentsOfAProgram(
      String typed, String offered, @TempDir Path folder) throws Exception {
    assumeThat(Path.of("/usr/bin/fish")).as("fish is installed").exists();
    Files.createFile(folder.resolve("my.py"));
    String script =
        "function raftctl; end; source $argv[1]; complete -C \"raftctl $argv[2]\" | cut -f1";
    String file = FOLDER.resolve("raftctl.fish").toAbsolutePath().toString();
    Order fish =
        Order.of(folder, "fish", "--no-config", "-c", script, file, typed)
            .with("HOME", folder.toString());
    ProcessRun run = fish.run();
    assertThat(run.out().lines()).containsExactly(offered);
    assertThat(run.err()).isEmpty();
  }
}
