package io.raftctl.lab.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftctl.api.Problem;
import io.raftctl.lab.script.Interpreter;
import io.raftctl.lab.simulation.observers.RunObservers;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScenarioClusterTest {
  private final List<String> reports = new ArrayList<>();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final Interpreter runner =
      new Interpreter(
          new ScenarioCluster(RunObservers.none()),
          failure -> {
            Problem problem = failure.problem();
            reports.add(problem.message() + "; " + problem.hint());
            return 2;
          },
          new PrintStream(out, true, UTF_8));

  @ParameterizedTest
  @CsvSource(
      quoteCharacter = '`',
      delimiter = '|',
      value = {
        "repeat x put k v | usage: repeat N LINE, with N up to 999999;"
            + " for example: repeat 30 put k{} v",
        "repeat 2 expect OK | 'repeat' cannot run 'expect'; for example: repeat 30 put k{} v",
        "repeat 2 repeat 3 put k v | 'repeat' cannot run 'repeat';"
            + " for example: repeat 30 put k{} v",
        "at 1 kill | 'at' cannot run 'kill'; for example: at 3 get k",
        "at 1 gte k | no command 'gte' for a simulated cluster; did you mean 'get'?",
        "block 1 | no command 'block' for a simulated cluster; cut links with 'partition', and"
            + " restore them with 'heal'",
      })
  void wrongLineIsExplained(String line, String message) {
    assertThat(runner.run(line).exitCode()).isEqualTo(2);
    assertThat(reports).containsExactly(message);
  }

  @Test
  void helpListsTheVerbsOfASimulatedCluster() {
    runner.run("help");
    assertThat(out.toString(UTF_8))
        .containsSubsequence(" kill", " put", " rot")
        .doesNotContain("save");
    assertThat(out.toString(UTF_8).lines())
        .hasSizeLessThan(24)
        .allMatch(line -> line.length() <= 80);
    for (String verb : runner.names()) {
      out.reset();
      runner.run("help " + verb);
      assertThat(out.toString(UTF_8)).startsWith(verb).contains("\n  ");
    }
    assertThat(runner.run("nodes 5").exitCode()).as("help starts no node").isZero();
  }

  @Test
  void refusedSettingDoesNotRemain() {
    assertThat(runner.run("nodes 99").exitCode()).isEqualTo(2);
    assertThat(runner.run("nodes 5").exitCode()).isZero();
    assertThat(runner.run("nodes 0").exitCode()).isEqualTo(2);
    assertThat(runner.run("put k v").exitCode()).isZero();
  }
}
