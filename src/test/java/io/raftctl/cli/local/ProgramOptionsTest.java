package io.raftctl.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.raftctl.api.ClusterException;
import io.raftctl.cli.command.Syntax;
import io.raftctl.lab.cluster.directory.ClusterDescription;
import io.raftctl.lab.cluster.directory.ClusterDirectory;
import io.raftctl.lab.cluster.directory.NodeTimes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ProgramOptionsTest {
  private static final Map<String, String> OTHER =
      Map.of("RAFTCTL_EXEC", "other", "RAFTCTL_EXEC_PROTOCOL", "jsonl");

  @TempDir private Path folder;

  /// The protocol and the program that a new cluster remembers.
  private String remembered(Map<String, String> env, String... arguments) throws Exception {
    Files.deleteIfExists(folder.resolve("program"));
    return afterStart(env, arguments);
  }

  /// The same for a cluster that may have been started before.
  private String afterStart(Map<String, String> env, String... arguments) throws Exception {
    Syntax syntax = new Syntax();
    ProgramOptions options = new ProgramOptions(syntax, "the built-in store");
    new CommandLine(syntax.spec()).parseArgs(arguments);
    options.choice(env, new ClusterDirectory(folder)).check();
    options
        .preparation(env)
        .prepare(
            new ClusterDescription(
                "demo",
                "demo-1",
                folder,
                null,
                null,
                false,
                false,
                1,
                false,
                NodeTimes.UNKNOWN,
                "",
                List.of()));
    return Files.readString(folder.resolve("program"));
  }

  @Test
  void variablesCountWithoutTheirOptions() throws Exception {
    assertThat(remembered(OTHER)).isEqualTo("jsonl\nother");
    assertThat(remembered(OTHER, "--exec-protocol=lines")).isEqualTo("lines\nother");
    assertThat(remembered(Map.of("RAFTCTL_EXEC", "other"))).isEqualTo("lines\nother");
    assertThat(remembered(OTHER, "--exec=own")).isEqualTo("lines\nown");
  }

  /// The user may have set the variables for another node since the first start.
  @Test
  void variablesDoNotReplaceTheStateMachineOfACluster() throws Exception {
    assertThat(afterStart(Map.of(), "--exec=own")).isEqualTo("lines\nown");
    assertThat(afterStart(OTHER)).isEqualTo("lines\nown");

    assertThat(remembered(Map.of())).isEqualTo("store");
    assertThat(afterStart(OTHER)).isEqualTo("store");
    assertThat(afterStart(OTHER, "--exec=own")).isEqualTo("lines\nown");
  }

  /// The same command line must also work for the second start.
  @Test
  void protocolAloneCountsForTheProgramOfTheCluster() throws Exception {
    Map<String, String> program = Map.of("RAFTCTL_EXEC", "own");
    assertThat(remembered(program, "--exec-protocol=jsonl")).isEqualTo("jsonl\nown");
    assertThat(afterStart(program, "--exec-protocol=jsonl")).isEqualTo("jsonl\nown");
    assertThat(afterStart(OTHER, "--exec-protocol=lines")).isEqualTo("lines\nown");

    assertThat(remembered(Map.of())).isEqualTo("store");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> afterStart(program, "--exec-protocol=jsonl"))
        .withMessage("--exec-protocol needs --exec");
  }

  @Test
  void protocolOfNoProgramDoesNotCount() throws Exception {
    Map<String, String> protocol = Map.of("RAFTCTL_EXEC", "", "RAFTCTL_EXEC_PROTOCOL", "jsonl");
    assertThat(remembered(protocol)).isEqualTo("store");
    assertThatExceptionOfType(ClusterException.class)
        .isThrownBy(() -> remembered(protocol, "--exec-protocol=jsonl"))
        .withMessage("--exec-protocol needs --exec");
  }
}
